package changechecks

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// A condition is a fact that the files do not show and that would prevent a predicted problem. It is worded to follow
// "unless" in a finding, and turns an error into a warning. The empty string means that there is no such fact.
const (
	// firstUpgradeCondition is for objects and fields that the cluster only has after an earlier Helm upgrade.
	firstUpgradeCondition = "this is the first upgrade of the release"

	unknownValueCondition  = "a value that only the cluster knows prevents it"
	dataNotNeededCondition = "the data has been moved or is not needed"
)

// unknownInputCondition returns a condition if an input outside the files, such as a Secret with Helm values, may
// prevent the change of some fields of an object. Without fields, it asks about the object as a whole.
func unknownInputCondition(comparison *compare.Comparison, node *compare.Node, fields []diff.Field) string {
	if node.DependsOnGuessedValues() {
		return compare.GuessedValuesCondition
	}
	if node.NeedsEarlierUpgrade() {
		return firstUpgradeCondition
	}
	if source := node.RemovedVariableSource(); source != nil {
		return "the removal of " + source.String() + " stops " + node.Owner.String()
	}
	if node.InferredApplication() != nil {
		// The Application is not named, so that an edit which reaches several Applications gives one finding.
		return "the set does not generate its Application"
	}

	if upgrade := comparison.UpgradeOf(node); upgrade != nil {
		if condition := uncertainUpgradeCondition(upgrade, node, fields); condition != "" {
			return condition
		}
	}

	if len(fields) > 0 && !hasKnownDifference(node, fields) {
		return unknownValueCondition
	}
	if len(fields) == 0 && mayMatchUnknownName(comparison, node) {
		return unknownValueCondition
	}

	return ""
}

// uncertainUpgradeCondition returns a condition if the real upgrade of a release may treat an object differently
// from our render.
func uncertainUpgradeCondition(upgrade *compare.Upgrade, node *compare.Node, fields []diff.Field) string {
	isActive := upgrade.Before.Resource.ReconcilesAutomatically() && upgrade.After.Resource.ReconcilesAutomatically()
	isOperatorRelease := upgrade.After.GitOps == nil
	if isOperatorRelease && !isActive {
		return "it is replaced while the resource is suspended"
	}
	if upgrade.RendererIsGuessed() {
		return "the change upgrades the Argo CD of another cluster"
	}

	// The release of an undeclared root chart never has its values. DependsOnGuessedValues has judged that.
	isOfRootChart := node.Entry.UsesGuessedValues() && node.Entry.Parent == nil
	if source := upgrade.SourceThatMayPrevent(node, fields); source != "" && !isOfRootChart {
		return unknownSourceCondition(source)
	}

	for _, lookup := range upgrade.After.Rendered.Lookups {
		if lookup.Kind == node.GetKind() {
			return "the chart's lookup of the live object prevents it"
		}
	}

	return ""
}

// unknownSourceCondition returns the condition for a source of Helm values that could not be read.
func unknownSourceCondition(source string) string {
	return "the values of " + source + " prevent it"
}

// hasKnownDifference reports whether any changed field is free of unresolved variables and encrypted values.
func hasKnownDifference(node *compare.Node, fields []diff.Field) bool {
	return slices.ContainsFunc(fields, func(field diff.Field) bool {
		return !node.HasPlaceholder(field.Before) && !node.HasPlaceholder(field.After)
	})
}

// mayMatchUnknownName reports whether only the other revision has an object that may be the node itself, because the
// name of either has a placeholder. The node then only seems to be added or removed.
//
// One added name, such as ${APP}, can match several removed claims. Each claim then gets only a warning, although at
// most one of them survives.
func mayMatchUnknownName(comparison *compare.Comparison, node *compare.Node) bool {
	mayMatch := func(other *compare.Node) bool {
		if other == nil || other.InOtherRevision != nil || other.Side == node.Side {
			return false
		}
		if other.Kind != node.Kind || other.Cluster() != node.Cluster() {
			return false
		}

		hasPlaceholder := other.HasPlaceholder(other.ID) || node.HasPlaceholder(node.ID)
		return hasPlaceholder && values.MayBeEqual(other.ID.Namespace, node.ID.Namespace) &&
			values.MayBeEqual(other.ID.Name, node.ID.Name)
	}

	return slices.ContainsFunc(comparison.Changes, func(change *compare.Change) bool {
		return mayMatch(change.Before) || mayMatch(change.After)
	})
}

// dataRetainedCondition returns a condition if the data of an object may outlive it,
// for example because the StorageClass of a claim retains its volume.
func dataRetainedCondition(node *compare.Node) string {
	if condition := hazard.DataSurvivalCondition(node.Unstructured); condition != "" {
		return condition
	}

	if volumeName := node.StringAt("spec", "volumeName"); volumeName != "" {
		if isVolumeDeletedWithClaim(node, volumeName) {
			return ""
		}
		return "its PersistentVolume is retained"
	}

	var classes []*unstructured.Unstructured
	for _, class := range node.Side.Nodes {
		if class.Kind == kindStorageClass && inSameClusterAndServer(class, node) {
			classes = append(classes, class.Unstructured)
		}
	}
	if hazard.RetainedByClass(node.Unstructured, classes) {
		return "its PersistentVolume is retained, as its class says"
	}

	return ""
}

// isVolumeDeletedWithClaim reports whether the files show that the PersistentVolume of a claim is deleted with it.
// Only CSI volumes count, because Kubernetes cannot delete the files of most other volumes.
func isVolumeDeletedWithClaim(claim *compare.Node, volumeName string) bool {
	volumes := claim.Side.Find("PersistentVolume", "", volumeName)
	return slices.ContainsFunc(volumes, func(volume *compare.Node) bool {
		return inSameClusterAndServer(volume, claim) &&
			volume.StringAt("spec", "persistentVolumeReclaimPolicy") == "Delete" &&
			volume.ValueAt("spec", "csi") != nil
	})
}
