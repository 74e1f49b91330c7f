package decision

import (
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// refusal is a version that an instance cannot go to: it is rejected, below the one that ran, or has no chart.
type refusal struct {
	// Core is the resource, with the status that it had when the reconcile began.
	Core *v2alpha1.GitLabCore
	// Version is the one that is asked for, empty where it is not known.
	Version string
	// Why is what the condition Upgradeable reports.
	Why outcome.Outcome
	// ValuesChanged says that the values are not those that the running version was applied with.
	ValuesChanged bool
}

// holdValues keeps the values that came with a refused version from the running chart, as the gates
// of a hop do. It returns the condition Progressing, by which the next reconcile knows of it, and
// what this one ends with. The condition is nil where the values are applied.
func holdValues(r refusal) (*metav1.Condition, outcome.Outcome) {
	if !r.holdsValues() {
		return nil, outcome.Continue{}
	}
	return &metav1.Condition{
		Type:    v2alpha1.ConditionProgressing,
		Status:  metav1.ConditionFalse,
		Reason:  v2alpha1.ReasonValuesHeld,
		Message: "the changed values are postponed until the requested version can be deployed; " + applyFirst(r.Core),
	}, WithIntro("the changed values are postponed ("+applyFirst(r.Core)+")", r.Why)
}

// HeldValues returns the condition of holdValues if the status has it.
func HeldValues(s *v2alpha1.GitLabCoreStatus) *metav1.Condition {
	c := apimeta.FindStatusCondition(s.Conditions, v2alpha1.ConditionProgressing)
	if c != nil && c.Reason == v2alpha1.ReasonValuesHeld {
		return c
	}
	return nil
}

func (r refusal) holdsValues() bool {
	status := &r.Core.Status
	waiting := status.Upgrade != nil && status.Upgrade.Step.Prepares()
	followsRunning := r.Core.Spec.Version.Type != v2alpha1.VersionStatic &&
		version.Covers(r.Core.Spec.Version, status.Version)
	switch {
	case !r.ValuesChanged || !Cancelable(status) || r.Version == status.Version:
		return false
	case ValuesPostponed(status):
		return true
	case status.HooksVersion == "":
		return false // A restored instance knows no other values.
	case r.Version == "" && followsRunning:
		return false // Only the repository does not answer.
	case waiting:
		return status.TargetVersion != r.Version
	case status.RejectedVersion != "":
		return status.RejectedVersion != r.Version
	}

	before := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionUpgradeable)
	now := condition.Rule{}.From(r.Why)
	// The status does not have the version, but another one is refused in other words.
	return before == nil || before.Reason != now.Reason ||
		(!followsRunning && before.Message != condition.Truncate(now.Message))
}

// applyFirst says how held values reach the running chart.
func applyFirst(core *v2alpha1.GitLabCore) string {
	return "to apply them now, " + setRunningVersion(core)
}

func setRunningVersion(core *v2alpha1.GitLabCore) string {
	advice := "set spec.version to " + core.Status.Version
	if core.Spec.Version.Type != v2alpha1.VersionStatic {
		advice += " with type Static"
	}
	return advice
}
