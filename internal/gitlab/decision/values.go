package decision

import (
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// ValuesChanged reports whether the user has changed the Helm values since the running version was applied.
//
// The effective values include the operator's defaults, while the written values are only the user's input.
// Both digests must differ from the status, so neither a new default nor an edit without effect counts as a change.
func ValuesChanged(core *v2alpha1.GitLabCore, effectiveDigest, writtenDigest string) bool {
	status := &core.Status
	if effectiveDigest == status.EffectiveValuesDigest {
		return false
	}
	if status.WrittenValuesDigest == "" {
		return mayHaveChangedValues(core)
	}
	return writtenDigest != status.WrittenValuesDigest
}

// mayHaveChangedValues is the fallback for the status of an older operator, which has no digest of the written values.
func mayHaveChangedValues(core *v2alpha1.GitLabCore) bool {
	status := &core.Status

	// The record of the hooks shows whether the older operator has applied the current spec.
	hooksRanForSpec := status.HooksGeneration == core.Generation && status.HooksVersion == status.Version
	if status.EffectiveValuesDigest == "" || !hooksRanForSpec {
		return true
	}

	// The spec is unchanged, so only a ConfigMap or Secret in valuesFrom can have been edited.
	if core.Spec.Chart == nil || len(core.Spec.Chart.ValuesFrom) == 0 {
		return false
	}
	return ValuesPostponed(status) || core.Spec.Version.Type == v2alpha1.VersionStatic
}

// ValuesPostponed reports whether the status shows changed values that wait for a new chart version.
func ValuesPostponed(status *v2alpha1.GitLabCoreStatus) bool {
	waitForRefusedVersion := HeldValues(status) != nil
	waitForUpgrade := isPreparingHop(status) && status.Upgrade.ValuesHeld
	return waitForRefusedVersion || waitForUpgrade
}

// AppliedAsIs reports whether the status shows that the current spec was applied completely, with the given chart.
func AppliedAsIs(core *v2alpha1.GitLabCore, chartVersion string) bool {
	status := &core.Status
	if status.Version != chartVersion || status.RanVersion() != chartVersion {
		return false
	}

	ready := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionReady)
	if ready == nil || ready.ObservedGeneration != core.Generation {
		return false
	}

	// Only a reconcile that has applied every object gives Ready one of these reasons.
	reasonsAfterApply := []string{
		v2alpha1.ReasonReconcileSucceeded,
		v2alpha1.ReasonWorkloadsNotReady,
		v2alpha1.ReasonScaledToZero,
		v2alpha1.ReasonJobFailed,
		v2alpha1.ReasonDriftContested,
	}
	return slices.Contains(reasonsAfterApply, ready.Reason)
}
