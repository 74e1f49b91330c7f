package changechecks

import (
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// groupUnappliedLosses shortens the report for folders that no known cluster applies, such as an unused overlay.
// The reader only has to decide once whether such a folder is in use. So its first DataLoss finding is kept, and the
// other objects are named in a note. Findings about applied objects are returned unchanged.
func groupUnappliedLosses(losses []Finding) []Finding {
	grouped := make([]Finding, 0, len(losses))
	indexByFolder := map[string]int{}
	otherNamesByFolder := map[string][]string{}

	for _, loss := range losses {
		if !isUnappliedLoss(loss) {
			grouped = append(grouped, loss)
			continue
		}
		if isLostInCluster(loss.Subject, losses) {
			continue // The finding for that cluster already says more.
		}

		folder := path.Dir(loss.Edit.Position.File)
		i, seen := indexByFolder[folder]
		if !seen {
			indexByFolder[folder] = len(grouped)
			grouped = append(grouped, loss)
			continue
		}

		// Several overlays may build the same object, which is named only once.
		name := loss.Subject.String()
		if name != grouped[i].Subject.String() && !slices.Contains(otherNamesByFolder[folder], name) {
			otherNamesByFolder[folder] = append(otherNamesByFolder[folder], name)
		}
	}

	for folder, names := range otherNamesByFolder {
		first := &grouped[indexByFolder[folder]]
		first.Fault = first.WithNote("the same holds for " + joinNames(names))
	}

	return grouped
}

// isUnappliedLoss reports whether a finding is about an object that no known cluster applies.
func isUnappliedLoss(loss Finding) bool {
	deletion := loss.Subject.Deletion()
	return loss.StaysWarning && deletion != nil && deletion.IsOfUnappliedObject()
}

// isLostInCluster reports whether a loss of an object with the same ID is reported for a cluster that applies it.
func isLostInCluster(node *compare.Node, losses []Finding) bool {
	return slices.ContainsFunc(losses, func(loss Finding) bool {
		return !loss.StaysWarning && loss.Subject.ID == node.ID
	})
}
