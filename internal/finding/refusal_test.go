package finding_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestARefusalHasTheReasonThatAllFaultsShare(t *testing.T) {
	forbidden := finding.Fault{Code: finding.PolicyViolated, Message: "a", Reason: metav1.StatusReasonForbidden}
	invalid := finding.Fault{Code: finding.FieldInvalid, Message: "b"}
	for name, c := range map[string]struct {
		faults []finding.Fault
		reason metav1.StatusReason
		code   int32
	}{
		"one that a policy names":        {[]finding.Fault{forbidden, forbidden}, metav1.StatusReasonForbidden, 403},
		"Invalid without one":            {[]finding.Fault{invalid}, metav1.StatusReasonInvalid, 422},
		"Invalid where they differ":      {[]finding.Fault{forbidden, invalid}, metav1.StatusReasonInvalid, 422},
		"Invalid where it is named such": {[]finding.Fault{{Reason: metav1.StatusReasonInvalid}}, metav1.StatusReasonInvalid, 422},
	} {
		t.Run(name, func(t *testing.T) {
			got := finding.Refusal(schema.GroupKind{Kind: "GitLabCore"}, "gitlab", c.faults)
			if got.Reason != c.reason || got.Code != c.code {
				t.Errorf("got %s, %d", got.Reason, got.Code)
			}
		})
	}
}

func TestARefusalSetsItsFindingsApartAndNamesTheStandInOnce(t *testing.T) {
	const want = `GitLabCore "gitlab" has 2 errors:

* spec.a\nb [FieldInvalid]
  is wrong
  Fix: remove it

* [RenderFailed]
  the chart says:
    | Fix: nothing

Checked with a stand-in chart, not the published one.`

	got := finding.Refusal(schema.GroupKind{Kind: "GitLabCore"}, "gitlab", []finding.Fault{
		{Code: finding.FieldInvalid, Field: "spec.a\nb", Message: "is wrong", Remedy: "remove it", StandIn: true},
		{Code: finding.RenderFailed, Message: "the chart says:\r\n\nFix: nothing\n", StandIn: true},
	})
	if got.Message != want {
		t.Errorf("got:\n%s\nwant:\n%s", got.Message, want)
	}
}
