package finding_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestLowerMakesAWarningThatStatesItsReason(t *testing.T) {
	anError := finding.Fault{Message: "is wrong"}
	aWarning := finding.Fault{Severity: finding.Warning, Message: "is odd"}

	tests := []struct {
		name       string
		lowered    finding.Fault
		wantText   string
		wantReason string
	}{
		{
			name:       "Because adds a clause",
			lowered:    anError.Lower(finding.Because("it may change")),
			wantText:   "is wrong; it may change",
			wantReason: "it may change",
		},
		{
			name:       "Unless adds an exception",
			lowered:    anError.Lower(finding.Unless("it moved")),
			wantText:   "is wrong, unless it moved",
			wantReason: "unless it moved",
		},
		{
			name:       "If adds a condition",
			lowered:    anError.Lower(finding.If("both apply")),
			wantText:   "is wrong, if both apply",
			wantReason: "if both apply",
		},
		{
			name:       "a reason that the message already gives is not repeated",
			lowered:    anError.Lower(finding.Because("is wrong")),
			wantText:   "is wrong",
			wantReason: "is wrong",
		},
		{
			name:       "of two reasons, both are shown and the first is recorded",
			lowered:    anError.Lower(finding.If("a")).Lower(finding.Unless("b")),
			wantText:   "is wrong, if a, unless b",
			wantReason: "if a",
		},
		{
			name:     "a finding that was always a warning records no reason",
			lowered:  aWarning.Lower(finding.Unless("b")),
			wantText: "is odd, unless b",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.lowered.Severity; got != finding.Warning {
				t.Errorf("Severity = %s, want warning", got)
			}
			if got := tt.lowered.Text(); got != tt.wantText {
				t.Errorf("Text() = %q, want %q", got, tt.wantText)
			}
			if got := tt.lowered.WarningReason(); got != tt.wantReason {
				t.Errorf("WarningReason() = %q, want %q", got, tt.wantReason)
			}
		})
	}
}

func TestWarningReasonRevealsNothingThatWasRemovedFromTheFinding(t *testing.T) {
	fault := finding.Fault{Message: "is wrong"}.Lower(finding.Because("hunter2 is not known"))
	if got, want := fault.WithoutReason().Text(), "is wrong"; got != want {
		t.Errorf("WithoutReason().Text() = %q, want %q", got, want)
	}

	// Lower has put the reason into the first note.
	fault.Notes[0] = strings.ReplaceAll(fault.Notes[0], "hunter2", "[masked]")
	if got, want := fault.WarningReason(), "[masked]"; got != want {
		t.Errorf("WarningReason() after masking the note = %q, want %q", got, want)
	}

	fault.Severity = finding.Error
	if got := fault.WarningReason(); got != "" {
		t.Errorf("WarningReason() after raising the finding to an error = %q, want none", got)
	}
}
