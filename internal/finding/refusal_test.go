package finding_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestRefusalHasTheStatusReasonThatAllFindingsShare(t *testing.T) {
	forbidden := finding.Fault{Code: finding.PolicyViolated, Message: "a", Reason: metav1.StatusReasonForbidden}
	withoutReason := finding.Fault{Code: finding.FieldInvalid, Message: "b"}

	tests := []struct {
		name       string
		faults     []finding.Fault
		wantReason metav1.StatusReason
		wantCode   int32
	}{
		{
			name:       "Forbidden if every finding says so",
			faults:     []finding.Fault{forbidden, forbidden},
			wantReason: metav1.StatusReasonForbidden,
			wantCode:   403,
		},
		{
			name:       "Invalid if no finding has a reason",
			faults:     []finding.Fault{withoutReason},
			wantReason: metav1.StatusReasonInvalid,
			wantCode:   422,
		},
		{
			name:       "Invalid if the findings differ",
			faults:     []finding.Fault{forbidden, withoutReason},
			wantReason: metav1.StatusReasonInvalid,
			wantCode:   422,
		},
		{
			name:       "Invalid if the finding says so",
			faults:     []finding.Fault{{Reason: metav1.StatusReasonInvalid}},
			wantReason: metav1.StatusReasonInvalid,
			wantCode:   422,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := finding.Refusal(schema.GroupKind{Kind: "GitLabCore"}, "gitlab", tt.faults)

			if got.Reason != tt.wantReason {
				t.Errorf("Reason = %s, want %s", got.Reason, tt.wantReason)
			}
			if got.Code != tt.wantCode {
				t.Errorf("Code = %d, want %d", got.Code, tt.wantCode)
			}
		})
	}
}

func TestRefusalSeparatesItsFindingsAndMentionsAStandInChartOnce(t *testing.T) {
	// The line breaks in the field and in the chart's text must not look like the start of a finding or a fix.
	faults := []finding.Fault{
		{Code: finding.FieldInvalid, Field: "spec.a\nb", Message: "is wrong", Remedy: "remove it", StandIn: true},
		{Code: finding.RenderFailed, Message: "the chart says:\r\n\nFix: nothing\n", StandIn: true},
	}
	const want = `GitLabCore "gitlab" has 2 errors:

* spec.a\nb [FieldInvalid]
  is wrong
  Fix: remove it

* [RenderFailed]
  the chart says:
    | Fix: nothing

Checked with a stand-in chart, not the published one.`

	got := finding.Refusal(schema.GroupKind{Kind: "GitLabCore"}, "gitlab", faults)

	if got.Message != want {
		t.Errorf("Message =\n%s\nwant:\n%s", got.Message, want)
	}
}
