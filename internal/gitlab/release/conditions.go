package release

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// detailConditions updates the conditions that each describe one aspect of a release. Status then derives
// Ready and the other summary conditions. A reconcile can end at any stage, so a condition for which it
// has no new evidence keeps its previous value.
func detailConditions(inst Instance, evidence Evidence, report Report) []metav1.Condition {
	shared := []*metav1.Condition{
		initializedCondition(evidence, report),
		availableCondition(inst, evidence, report),
		referencesCondition(evidence.Inputs),
		evidence.Inspection.adopted,
		evidence.Restart.required,
	}

	updates := make([]metav1.Condition, 0, len(report.Conditions)+len(shared))
	for _, update := range slices.Concat(report.Conditions, shared) {
		if update != nil {
			updates = append(updates, *update)
		}
	}

	obsoleteTypes := slices.Clone(report.Removed)
	if !inst.Owner.AdoptHelm {
		obsoleteTypes = append(obsoleteTypes, v2alpha1.ConditionAdopted)
	}
	if evidence.Restart.supersedes(inst.OldStatus.Conditions) {
		obsoleteTypes = append(obsoleteTypes, v2alpha1.ConditionRestartRequired)
	}

	conditions := condition.Without(inst.OldStatus.Conditions, obsoleteTypes...)
	conditions = condition.Merge(conditions, inst.conditionStamp(), updates...)
	if warnings := evidence.configWarnings(); warnings != nil {
		conditions = warnings.Set(conditions, inst.conditionStamp())
	}
	if check := evidence.Result.Check; check != nil {
		conditions = check.updateChangeCondition(conditions, inst.conditionStamp(), evidence.Result.applyHasBegun())
	}

	return conditions
}

// initializedCondition says whether the chart is rendered and its hooks are done. It returns nil if the
// reconcile has not found out.
func initializedCondition(evidence Evidence, report Report) *metav1.Condition {
	initialized := evidence.Result.Initialized()
	if initialized == nil {
		return nil
	}

	rule := condition.Rule{
		Type:        v2alpha1.ConditionInitialized,
		Done:        v2alpha1.ReasonChartRendered,
		Waiting:     metav1.ConditionFalse,
		DoneMessage: report.Initialized,
	}
	return new(rule.From(withoutSecrets(initialized, evidence.Secrets())))
}

// availableCondition says whether the workloads are applied and rolled out. If they were not checked, it
// returns nil, unless the report asks for Unknown.
func availableCondition(inst Instance, evidence Evidence, report Report) *metav1.Condition {
	available := availability(inst, evidence, report)
	if available == nil && !report.UnknownUntilChecked {
		return nil
	}

	rule := condition.Rule{
		Type:        v2alpha1.ConditionAvailable,
		Done:        v2alpha1.ReasonWorkloadsReady,
		Waiting:     metav1.ConditionFalse,
		DoneMessage: report.Available,
	}
	if report.UnknownUntilChecked || isUnknownHealth(available) {
		rule.Failing = metav1.ConditionUnknown
	}

	if available != nil {
		return new(rule.From(withoutSecrets(available, evidence.Secrets())))
	}

	// The reason and the message say why the reconcile ended before the workloads were checked.
	unknown := rule.From(withoutSecrets(evidence.Result.Outcome, evidence.Secrets()))
	unknown.Status = metav1.ConditionUnknown
	return &unknown
}

// availability returns the outcome for the Available condition, or nil if the workloads were not checked.
func availability(inst Instance, evidence Evidence, report Report) outcome.Outcome {
	switch {
	case evidence.Result.decidesAvailable(inst):
		return evidence.Result.Outcome
	case report.UnknownUntilChecked && !inst.Suspended():
		return nil
	case evidence.Result.RemainingDrift != nil:
		return evidence.Result.RemainingDrift
	default:
		return evidence.rollout().Available
	}
}

// decidesAvailable reports whether the outcome of the reconcile is also the outcome for Available. That
// is the case if the reconcile ended while it applied the objects or checked the workloads.
func (r Result) decidesAvailable(inst Instance) bool {
	// Jobs serve no requests, so a running release can stay available when one cannot be applied.
	if inst.Ran() && onlyJobsFailed(r.Outcome) {
		return false
	}

	_, failed := r.Outcome.(outcome.Fail)
	upgradeStepFailed := r.Stage == decision.Upgrading && failed
	return r.Stage >= decision.Applying || upgradeStepFailed
}

// referencesCondition names the missing objects that the spec refers to. The apply does not wait for
// them, because pods that do not need them can start. It returns nil if the inputs were not read.
func referencesCondition(inputs *plan.Inputs) *metav1.Condition {
	if inputs == nil {
		return nil
	}
	if len(inputs.Missing) == 0 {
		return condition.True(v2alpha1.ConditionReferencesResolved, v2alpha1.ReasonReferencesFound,
			"every object that the spec names exists")
	}

	findings := make([]string, 0, len(inputs.Missing))
	for _, missing := range inputs.Missing {
		findings = append(findings, missing.Field+": "+missing.Fault().Text())
	}

	message := condition.Join(findings)
	return condition.False(v2alpha1.ConditionReferencesResolved, v2alpha1.ReasonReferenceNotFound, message)
}
