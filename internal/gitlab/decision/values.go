package decision

import (
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// ValuesChanged reports whether a person has changed the values since the running version was
// applied, given the digests of the effective and the written values. A new default of the operator
// is no such change.
func ValuesChanged(core *v2alpha1.GitLabCore, effective, written string) bool {
	s := &core.Status
	switch {
	case effective == s.EffectiveValuesDigest:
		return false
	case s.WrittenValuesDigest != "":
		return written != s.WrittenValuesDigest
	}
	// An earlier operator wrote the status. Its hooks show whether it applied this spec, but say nothing of valuesFrom.
	specApplied := s.EffectiveValuesDigest != "" && s.HooksGeneration == core.Generation && s.HooksVersion == s.Version
	hasSources := core.Spec.Chart != nil && len(core.Spec.Chart.ValuesFrom) > 0
	return !specApplied || (hasSources && (ValuesPostponed(s) || core.Spec.Version.Type == v2alpha1.VersionStatic))
}

// ValuesPostponed reports whether a status says that changed values wait with a version.
func ValuesPostponed(s *v2alpha1.GitLabCoreStatus) bool {
	return HeldValues(s) != nil || (s.Upgrade != nil && s.Upgrade.Step.Prepares() && s.Upgrade.ValuesHeld)
}

// AppliedAsIs reports whether the status shows that this generation was applied whole, at the given version.
func AppliedAsIs(core *v2alpha1.GitLabCore, chartVersion string) bool {
	s := &core.Status
	ready := apimeta.FindStatusCondition(s.Conditions, v2alpha1.ConditionReady)
	if ready == nil || ready.ObservedGeneration != core.Generation || s.Version != chartVersion ||
		s.RanVersion() != chartVersion {
		return false
	}
	// Only a reconcile that has applied every object gives Ready one of these reasons.
	return slices.Contains([]string{
		v2alpha1.ReasonReconcileSucceeded,
		v2alpha1.ReasonWorkloadsNotReady,
		v2alpha1.ReasonScaledToZero,
		v2alpha1.ReasonJobFailed,
		v2alpha1.ReasonDriftContested,
	}, ready.Reason)
}
