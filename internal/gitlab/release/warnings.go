package release

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// warnings are those of one check.
type warnings struct {
	// reason is the code that all have in common, and message lists them; both are empty for none.
	reason, message string
	// skipped names the rendered objects that an administrator creates. Most charts have some, so they are told of in an event
	// alone.
	skipped string
}

// NoteWarnings takes over what a check found and what did not stop the pass: also of values that changed in a ConfigMap, where no
// webhook was asked, and faults of a release that ran before and goes on in spite of them. The objects that are missing have a
// condition of their own.
func (p *Pass) NoteWarnings(verdict finding.Verdict, missing []plan.MissingObject, o outcome.Outcome) {
	p.warnings = &warnings{}
	faults := verdict.Faults
	if o.Stops() {
		faults = verdict.Warnings()
	}
	faults = slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool {
		return f.Code == finding.ReferenceMissing && slices.ContainsFunc(missing, func(m plan.MissingObject) bool { return m.Field == f.Field })
	})
	var found []string
	for _, f := range faults {
		if f.Code == finding.ObjectSkipped {
			p.warnings.skipped = f.Message
			continue
		}
		if found = append(found, f.Field+": "+f.Text()); len(found) == 1 {
			p.warnings.reason = string(f.Code)
		} else if p.warnings.reason != string(f.Code) {
			p.warnings.reason = v2alpha1.ConditionConfigWarning
		}
	}
	p.warnings.message = condition.Join(found)
	p.NewStatus.SkippedObjectsDigest = plan.SkippedDigest(p.warnings.skipped)
}

// conditions sets or removes the condition of the warnings. A pass without a check leaves it.
func (w *warnings) conditions(list []metav1.Condition, at condition.Pass) []metav1.Condition {
	switch {
	case w == nil:
		return list
	case w.message == "":
		return condition.Without(list, v2alpha1.ConditionConfigWarning)
	}
	return condition.Merge(list, at, metav1.Condition{
		Type: v2alpha1.ConditionConfigWarning, Status: metav1.ConditionTrue, Reason: w.reason, Message: w.message,
	})
}

// sendEvents sends the events that every kind has, each when its condition begins or says something new.
func (e *Engine) sendEvents(p *Pass, after plan.Object) {
	for _, c := range []struct{ condition, reason, event string }{
		{v2alpha1.ConditionInitialized, v2alpha1.ReasonApplyFailed, v2alpha1.EventApplyFailed},
		{v2alpha1.ConditionAvailable, v2alpha1.ReasonApplyFailed, v2alpha1.EventApplyFailed},
		{v2alpha1.ConditionReady, v2alpha1.ReasonJobFailed, v2alpha1.EventJobFailed},
		{v2alpha1.ConditionInitialized, v2alpha1.ReasonHelmReleaseExists, v2alpha1.ReasonHelmReleaseExists},
		{v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemains, v2alpha1.ReasonHelmRecordRemains},
		{v2alpha1.ConditionConfigWarning, "", v2alpha1.EventConfigWarning},
	} {
		was := apimeta.FindStatusCondition(p.OldStatus.Conditions, c.condition)
		is := apimeta.FindStatusCondition(after.GetReleaseStatus().Conditions, c.condition)
		if is == nil || c.reason != "" && is.Reason != c.reason || was != nil && was.Reason == is.Reason && was.Message == is.Message {
			continue
		}
		e.Events.Eventf(after, nil, corev1.EventTypeWarning, c.event, "Reconcile", "%s", eventText(is.Message))
	}
	if p.warnings != nil && p.warnings.skipped != "" && p.OldStatus.SkippedObjectsDigest != p.NewStatus.SkippedObjectsDigest {
		e.Events.Eventf(after, nil, corev1.EventTypeNormal, v2alpha1.EventObjectsSkipped, "Reconcile", "%s", eventText(p.warnings.skipped))
	}
}
