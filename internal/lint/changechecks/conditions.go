package changechecks

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// A condition is a fact that the files do not show and that would prevent a predicted problem. It is worded to follow
// "unless" in a finding, and goes into a compare.Certainty. The empty string means that there is no such fact.
const (
	// firstUpgradeCondition is for objects and fields that the cluster only has after an earlier Helm upgrade.
	firstUpgradeCondition = "this is the first upgrade of the release"

	unknownValueCondition  = "a value that only the cluster knows prevents it"
	notAppliedCondition    = "it is not applied, as the files suggest"
	dataNotNeededCondition = "the data has been moved or is not needed"
)

// certaintyOfLoss says how certain it is that an object's data is gone if a change of the cause deletes the object.
func certaintyOfLoss(comparison *compare.Comparison, lost, cause *compare.Node) compare.Certainty {
	return certaintyOfDeletedData(lost).Merge(certaintyOfInputs(comparison, cause, nil))
}

// certaintyOfInputs is unknownInputCondition for a loss, which only some of those conditions make unlikely.
func certaintyOfInputs(comparison *compare.Comparison, node *compare.Node, fields []diff.Field) compare.Certainty {
	condition := unknownInputCondition(comparison, node, fields)
	switch {
	case node.RemovedVariableSource() != nil:
		return compare.UnlikelyIf(condition)
	case len(fields) == 0 && isProbablyRenamedByVariable(comparison, node):
		return compare.UnlikelyIf(unknownValueCondition)
	default:
		return compare.CertainUnless(condition)
	}
}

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
	if len(fields) == 0 && len(matchesOfUnknownName(comparison, node)) > 0 {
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

// isProbablyRenamedByVariable reports whether an object only seems to be added or removed, because its name gains or
// loses a variable. One added name, such as ${APP}, can match several removed claims, but saves at most one of them.
func isProbablyRenamedByVariable(comparison *compare.Comparison, node *compare.Node) bool {
	matches := matchesOfUnknownName(comparison, node)

	return len(matches) > 0 && len(matchesOfUnknownName(comparison, matches[0])) <= len(matches)
}

// matchesOfUnknownName returns the objects that only the other revision has, and that may be the node itself because
// the name of either has a placeholder.
func matchesOfUnknownName(comparison *compare.Comparison, node *compare.Node) []*compare.Node {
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

	var matches []*compare.Node
	for _, change := range comparison.Changes {
		if other := cmp.Or(change.Before, change.After); mayMatch(other) {
			matches = append(matches, other)
		}
	}

	return matches
}

// certaintyOfDeletedData says whether the data of an object may outlive it, as with a retained volume.
func certaintyOfDeletedData(node *compare.Node) compare.Certainty {
	retained := compare.UnlikelyIf(volumeRetainedCondition(node))
	unknown := compare.CertainUnless(unknownVolumeCondition(node))

	return certaintyOfOperator(node).Merge(retained).Merge(unknown)
}

// certaintyOfOperator says whether the operator of a deleted custom resource may keep its data.
func certaintyOfOperator(node *compare.Node) compare.Certainty {
	condition, isProbable := hazard.DataSurvivalCondition(node.Unstructured)

	return compare.Certainty{Unless: condition, Unlikely: isProbable}
}

// unknownVolumeCondition returns a condition if a claim names a PersistentVolume that is not in the files.
func unknownVolumeCondition(claim *compare.Node) string {
	if claim.StringAt("spec", "volumeName") == "" || findVolume(claim) != nil {
		return ""
	}

	return "its PersistentVolume is retained"
}

// volumeRetainedCondition returns a condition if the files show that the volume of an object outlives it.
func volumeRetainedCondition(node *compare.Node) string {
	if volume := findVolume(node); volume != nil {
		// Kubernetes cannot delete the files of most volumes other than CSI volumes.
		policy := volume.StringAt("spec", "persistentVolumeReclaimPolicy")
		if policy == "Delete" && volume.ValueAt("spec", "csi") != nil {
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

// findVolume returns the PersistentVolume that a claim names, or nil if the files do not have it.
func findVolume(claim *compare.Node) *compare.Node {
	for _, volume := range claim.Side.Find("PersistentVolume", "", claim.StringAt("spec", "volumeName")) {
		if inSameClusterAndServer(volume, claim) {
			return volume
		}
	}

	return nil
}
