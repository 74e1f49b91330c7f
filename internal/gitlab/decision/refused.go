package decision

import (
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// refusedVersion is a requested chart version that cannot be deployed: it was rejected, is a downgrade, or has no
// chart. Values that the user changed together with that version may break the running chart, so they are postponed.
// Values that the user changes only after the refusal are applied as usual, unless the upgrade would undo them.
type refusedVersion struct {
	// core is the resource, with the status that it had when the reconcile began.
	core *v2alpha1.GitLabCore
	// version is the requested chart version. It is empty if the spec could not be resolved to a version.
	version string
	// cause is the outcome that the Upgradeable condition reports.
	cause outcome.Outcome
	// valuesChanged is true if the user has changed the values since the running version was applied.
	valuesChanged bool
	// comparison tells whether those values are written for the requested chart.
	comparison Comparison
}

// postponeValues returns the outcome that stops the reconcile, and the Progressing condition that tells the next
// reconcile about the postponed values. It returns nil and Continue if the values may be applied.
func (r refusedVersion) postponeValues() (*metav1.Condition, outcome.Outcome) {
	if !r.mustPostponeValues() {
		return nil, outcome.Continue{}
	}

	advice := r.comparison.explainPostponement(r.core)
	progressing := &metav1.Condition{
		Type:    v2alpha1.ConditionProgressing,
		Status:  metav1.ConditionFalse,
		Reason:  v2alpha1.ReasonValuesHeld,
		Message: "the changed values are postponed until the requested version can be deployed; " + advice,
	}
	return progressing, WithIntro("the changed values are postponed ("+advice+")", r.cause)
}

// mustPostponeValues reports whether the values were changed together with the refused version, or for it.
func (r refusedVersion) mustPostponeValues() bool {
	status := &r.core.Status
	if !r.valuesChanged || !Cancelable(status) || r.version == status.Version {
		return false
	}

	switch {
	case r.comparison.postponesValues(status):
		return true
	case status.HooksVersion == "":
		// A restored instance has no other values to start with.
		return false
	case r.version == "" && r.followsRunningVersion():
		// The spec still covers the running version. The chart repository just does not answer.
		return false
	default:
		return RequestOf(r.core.Spec.Version, r.version).IsNew(status, r.version)
	}
}

// followsRunningVersion reports whether the spec asks for automatic updates within the running major or minor version.
func (r refusedVersion) followsRunningVersion() bool {
	spec := r.core.Spec.Version
	return spec.Type != v2alpha1.VersionStatic && version.Covers(spec, r.core.Status.Version)
}

// HeldValues returns the Progressing condition if it reports values that wait for a refused version, or nil.
func HeldValues(status *v2alpha1.GitLabCoreStatus) *metav1.Condition {
	progressing := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionProgressing)
	if progressing == nil || progressing.Reason != v2alpha1.ReasonValuesHeld {
		return nil
	}
	return progressing
}

// pinVersionAdvice tells the user how to stay on the running version.
func pinVersionAdvice(core *v2alpha1.GitLabCore) string {
	advice := "set spec.version to " + core.Status.Version
	if core.Spec.Version.Type != v2alpha1.VersionStatic {
		advice += " with type Static"
	}
	return advice
}
