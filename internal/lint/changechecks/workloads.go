package changechecks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// continuedWorkloads pairs the old and the new state of the workloads that keep running after the change.
// It returns all edited objects, followed by each removed workload with the added workload that replaces it, such as
// a StatefulSet that is renamed or becomes a Deployment. The change for such a replacement has no Fields.
func continuedWorkloads(comparison *compare.Comparison) []*compare.Change {
	var continued []*compare.Change
	var added, removed []*compare.Node
	for _, change := range comparison.Changes {
		node := cmp.Or(change.After, change.Before)
		if node.Role != deploy.Regular {
			continue
		}
		if change.After == nil && node.RefusedWithoutNamespace() {
			continue // The workload never ran.
		}

		switch {
		case len(change.Fields) > 0:
			continued = append(continued, change)
		case node.InOtherRevision != nil || !hazard.IsWorkload(node.Unstructured):
			continue
		case change.Before == nil:
			added = append(added, node)
		default:
			removed = append(removed, node)
		}
	}

	for _, old := range removed {
		replacement := findReplacement(old, added)
		if replacement == nil {
			continue
		}

		// An added workload replaces at most one removed workload.
		continued = append(continued, &compare.Change{Before: old, After: replacement})
		added = slices.DeleteFunc(added, func(node *compare.Node) bool { return node == replacement })
	}

	return continued
}

// findReplacement returns the added workload that most likely takes the place of a removed workload, or nil.
// The parts of an application often share an image, so their directories and then their names break a tie.
func findReplacement(removed *compare.Node, added []*compare.Node) *compare.Node {
	const (
		sameNameScore        = 1
		sameDirectoriesScore = 2
	)

	var best *compare.Node
	bestScore := -1
	for _, candidate := range added {
		score := 0
		if candidate.ID.Name == removed.ID.Name {
			score = sameNameScore
		}
		if score+sameDirectoriesScore <= bestScore {
			continue // The candidate cannot win, and the tests below are slow among hundreds of workloads.
		}

		if !mayReplace(removed, candidate) || !hazard.SameApplication(removed.Unstructured, candidate.Unstructured) {
			continue
		}
		if hazard.SameDirectories(removed.Unstructured, candidate.Unstructured) {
			score += sameDirectoriesScore
		}
		if score > bestScore {
			best, bestScore = candidate, score
		}
	}

	return best
}

// mayReplace reports whether the owners and names of two workloads allow that one replaces the other.
func mayReplace(removed, added *compare.Node) bool {
	if !removed.SharesAPIServer(added) {
		// A workload only moves to another API server if its owner gets another destination.
		hasSameOwner := hasExistingOwner(removed) && removed.Owner.InOtherRevision == added.Owner
		return hasSameOwner && removed.ID == added.ID
	}

	if hasRemainingRelease(removed) {
		return removed.Release.InOtherRevision == added.Release
	}

	bothAreRendered := removed.Release != nil && added.Release != nil
	if bothAreRendered && removed.Owner.ReplacementResource() == added.Owner {
		return true // The resource of the release is renamed.
	}

	return removed.ID.Namespace == added.ID.Namespace || removed.ID.Name == added.ID.Name
}

// certaintyOfReplacement says how certain it is that the new workload of a change takes the place of the old one.
func certaintyOfReplacement(change *compare.Change) compare.Certainty {
	deletion := change.Before.Deletion()
	isPruned := deletion != nil && !deletion.Manual
	isAdded := change.After.InOtherRevision == nil

	switch {
	case isAdded && !isPruned:
		return compare.UnlikelyIf("it is meant to run beside " + change.Before.String() + ", which is not pruned")
	case !sharesIdentity(change.Before, change.After):
		return compare.UnlikelyIf("it is another application than " + change.Before.String())
	case !change.After.HasKnownTool():
		return compare.CertainUnless("it is not deployed")
	default:
		return compare.Certainty{}
	}
}

// sharesIdentity reports whether two paired workloads have more in common than their image.
// An image alone proves little, because the databases of unrelated applications often use the same image.
func sharesIdentity(before, after *compare.Node) bool {
	hasSimilarName := strings.Contains(after.ID.Name, before.ID.Name) || strings.Contains(before.ID.Name, after.ID.Name)
	hasSameFile := before.Entry.Document.Position("kind").File == after.Entry.Document.Position("kind").File
	hasSameSelector := haveSameValue(before, after, "spec", "selector")
	if hasSimilarName || hasSameFile || hasSameSelector || hasRemainingRelease(before) {
		return true
	}

	isOwnerRemoved := before.Owner != nil && before.Owner.InOtherRevision == nil
	return isOwnerRemoved && after.Owner != nil && before.Owner.ReplacementResource() == after.Owner
}

// hasRemainingRelease reports whether an object is rendered by a release that both revisions have.
func hasRemainingRelease(node *compare.Node) bool {
	return node.Release != nil && node.Release.InOtherRevision != nil
}
