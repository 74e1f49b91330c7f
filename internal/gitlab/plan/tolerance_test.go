package plan_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// A running instance may keep the errors that it has on record. Only new ones block a change.
func TestNewErrorsLeavesOutTheErrorsOnRecord(t *testing.T) {
	recorded := invalidSetting("servers[0].filter", "(")
	atOtherIndex := invalidSetting("servers[1].filter", "(")
	withOtherValue := invalidSetting("servers[0].filter", ")")

	tests := []struct {
		name            string
		inputsUnchanged bool
		found           []finding.Fault
		wantNew         []finding.Fault
	}{
		{
			name:  "tolerates the recorded error",
			found: []finding.Fault{recorded},
		},
		{
			name:  "tolerates the error after it moves in its list",
			found: []finding.Fault{atOtherIndex},
		},
		{
			name:    "reports another wrong value in the same field",
			found:   []finding.Fault{withOtherValue},
			wantNew: []finding.Fault{withOtherValue},
		},
		{
			name:    "reports a second copy of the error",
			found:   []finding.Fault{recorded, atOtherIndex},
			wantNew: []finding.Fault{atOtherIndex},
		},
		{
			name:            "tolerates what a new rule finds in unchanged inputs",
			inputsUnchanged: true,
			found:           []finding.Fault{invalidSetting("time_zone", "Mars")},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tolerance := plan.Tolerance{
				Known:     true,
				Unchanged: tt.inputsUnchanged,
				Errors:    finding.Identities([]finding.Fault{recorded}),
			}

			got := tolerance.NewErrors(tt.found)

			if diff := cmp.Diff(tt.wantNew, got); diff != "" {
				t.Errorf("NewErrors() (-want +got):\n%s", diff)
			}
		})
	}
}

// invalidSetting returns the error for a wrong value in a field.
func invalidSetting(field, value string) finding.Fault {
	return finding.Fault{Code: finding.SettingInvalid, Field: field, Value: finding.Digest(value)}
}
