package release

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
)

// NoteReferences keeps for the report which of the objects that the spec names are missing. Nothing waits for them: pods that
// need none of them start.
func (p *Pass) NoteReferences(in plan.Inputs) {
	p.references = &metav1.Condition{
		Type: v2alpha1.ConditionReferencesResolved, Status: metav1.ConditionTrue, Reason: v2alpha1.ReasonReferencesFound,
		Message: "every object that the spec names exists",
	}
	if len(in.Missing) == 0 {
		return
	}
	findings := make([]string, 0, len(in.Missing))
	for _, m := range in.Missing {
		findings = append(findings, m.Field+": "+m.Message+"; "+m.Remedy)
	}
	p.references.Status, p.references.Reason, p.references.Message = metav1.ConditionFalse, v2alpha1.ReasonReferenceNotFound, condition.Join(findings)
}
