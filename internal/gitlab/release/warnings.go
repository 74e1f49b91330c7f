package release

import (
	"cmp"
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
	// config are about the configuration, and change about the step that leads to it.
	config, change []finding.Fault
	// changed says that the values or the chart are not those of the last pass.
	changed bool
	// skipped names the rendered objects that an administrator creates. Most charts have some, so they are told of in an event
	// alone.
	skipped string
}

// NoteWarnings takes over what a check found and what did not stop the pass: also of values that changed in a ConfigMap, where no
// webhook was asked, and faults of a release that ran before and goes on in spite of them. The objects that are missing have a
// condition of their own.
func (p *Pass) NoteWarnings(verdict finding.Verdict, missing []plan.MissingObject, o outcome.Outcome) {
	p.warnings = &warnings{changed: p.OldStatus.EffectiveValuesDigest != p.NewStatus.EffectiveValuesDigest || p.OldStatus.RanVersion() != p.Version}
	faults := verdict.Faults
	if o.Stops() {
		faults = verdict.Warnings()
	}
	faults = slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool {
		return f.Code == finding.ReferenceMissing && slices.ContainsFunc(missing, func(m plan.MissingObject) bool { return m.Field == f.Field })
	})
	for _, f := range faults {
		switch {
		case f.Code == finding.ObjectSkipped:
			p.warnings.skipped = f.Message
		case f.Code == finding.UpdateRefused: // The API server gives its own answer in this pass.
		case f.Transition:
			p.warnings.change = append(p.warnings.change, f)
		default:
			p.warnings.config = append(p.warnings.config, f)
		}
	}
	p.NewStatus.SkippedObjectsDigest = plan.SkippedDigest(p.warnings.skipped)
}

// conditions sets or removes the conditions of the warnings. A pass without a check leaves them. No check finds the warnings of
// a change once it is applied, so they stay until the next change.
func (w *warnings) conditions(list []metav1.Condition, at condition.Pass) []metav1.Condition {
	if w == nil {
		return list
	}
	list = withWarnings(list, at, v2alpha1.ConditionConfigWarning, w.config)
	if w.changed || len(w.change) > 0 {
		list = withWarnings(list, at, v2alpha1.ConditionChangeWarning, w.change)
	}
	return list
}

// withWarnings sets a condition that lists findings, or removes it for none. Its reason is the code that all have in common.
func withWarnings(list []metav1.Condition, at condition.Pass, conditionType string, faults []finding.Fault) []metav1.Condition {
	if len(faults) == 0 {
		return condition.Without(list, conditionType)
	}
	reason, found := string(faults[0].Code), make([]string, len(faults))
	for i, f := range faults {
		if found[i] = f.Field + ": " + f.Text(); f.Code != faults[0].Code {
			reason = conditionType
		}
	}
	return condition.Merge(list, at, metav1.Condition{Type: conditionType, Status: metav1.ConditionTrue, Reason: reason, Message: condition.Join(found)})
}

// sendEvents sends the events that every kind has, each when its condition begins or says something new.
func (e *Engine) sendEvents(p *Pass, after plan.Object) {
	for _, c := range []struct{ condition, reason, event string }{
		{v2alpha1.ConditionInitialized, v2alpha1.ReasonApplyFailed, v2alpha1.EventApplyFailed},
		{v2alpha1.ConditionAvailable, v2alpha1.ReasonApplyFailed, v2alpha1.EventApplyFailed},
		{v2alpha1.ConditionReady, v2alpha1.ReasonJobFailed, v2alpha1.EventJobFailed},
		{v2alpha1.ConditionReady, v2alpha1.ReasonPruneIncomplete, ""},
		{v2alpha1.ConditionReady, v2alpha1.ReasonClaimTerminating, ""},
		{v2alpha1.ConditionReady, v2alpha1.ReasonClaimLost, ""},
		{v2alpha1.ConditionInitialized, v2alpha1.ReasonHooksBlocked, ""},
		{v2alpha1.ConditionInitialized, v2alpha1.ReasonHelmReleaseExists, v2alpha1.ReasonHelmReleaseExists},
		{v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemains, v2alpha1.ReasonHelmRecordRemains},
		{v2alpha1.ConditionConfigWarning, "", v2alpha1.EventConfigWarning},
		{v2alpha1.ConditionChangeWarning, "", ""},
	} {
		was := apimeta.FindStatusCondition(p.OldStatus.Conditions, c.condition)
		is := apimeta.FindStatusCondition(after.GetReleaseStatus().Conditions, c.condition)
		if is == nil || c.reason != "" && is.Reason != c.reason || was != nil && was.Reason == is.Reason && was.Message == is.Message {
			continue
		}
		e.Events.Eventf(after, nil, corev1.EventTypeWarning, cmp.Or(c.event, is.Reason), "Reconcile", "%s", eventText(is.Message))
	}
	if p.warnings != nil && p.warnings.skipped != "" && p.OldStatus.SkippedObjectsDigest != p.NewStatus.SkippedObjectsDigest {
		e.Events.Eventf(after, nil, corev1.EventTypeNormal, v2alpha1.EventObjectsSkipped, "Reconcile", "%s", eventText(p.warnings.skipped))
	}
}
