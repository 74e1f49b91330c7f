package compare

import (
	"path"
	"slices"
)

// pairMovedRootCharts links the root charts that apply the same object in both revisions. The ID of such a chart is its
// folder, so a chart that moves to another folder has no partner yet.
func pairMovedRootCharts(base, head *Side) {
	// If a root is split or merged, the Application that installs it shows which chart takes over its objects.
	newApplications := head.applicationsOfUnpairedRoots()
	markUnclearMoves(base.applicationsOfUnpairedRoots(), newApplications)

	for _, n := range slices.Concat(newApplications, head.Nodes) {
		if n.InOtherRevision == nil || !n.Owner.isUnpairedRootChart() {
			continue
		}

		if oldRoot := n.InOtherRevision.Owner; oldRoot.isUnpairedRootChart() && !oldRoot.HasUnclearMove {
			pairNodes(oldRoot, n.Owner)
		}
	}
}

// applicationsOfUnpairedRoots returns the Applications with which root charts without a partner install themselves.
func (s *Side) applicationsOfUnpairedRoots() []*Node {
	var applications []*Node
	for _, n := range s.Nodes {
		if n.Owner.isUnpairedRootChart() && n.Owner.selfManagingApplication() == n {
			applications = append(applications, n)
		}
	}

	return applications
}

// markUnclearMoves sets HasUnclearMove. The roots of different clusters often give their own Applications one name, and
// those are paired only by their order. That order is trusted if each folder keeps its name, as in a move from
// clusters/prod to envs/prod.
func markUnclearMoves(oldApplications, newApplications []*Node) {
	for _, application := range oldApplications {
		isOther := func(other *Node) bool { return other.identityKey() != application.identityKey() }
		oldNamesakes := slices.DeleteFunc(slices.Clone(oldApplications), isOther)
		newNamesakes := slices.DeleteFunc(slices.Clone(newApplications), isOther)

		possiblePairs := len(oldNamesakes) * len(newNamesakes)
		application.Owner.HasUnclearMove = possiblePairs > 1 && slices.ContainsFunc(oldNamesakes, changesFolderName)
	}
}

// changesFolderName reports whether an object comes from a chart folder of another name in the other revision.
func changesFolderName(n *Node) bool {
	other := n.InOtherRevision

	return other != nil && path.Base(n.Entry.Document.ChartFolder) != path.Base(other.Entry.Document.ChartFolder)
}

// isUnpairedRootChart reports whether the node is a root chart with known values and no partner. It is false for nil.
func (n *Node) isUnpairedRootChart() bool {
	if n == nil || n.Owner != nil || n.InOtherRevision != nil {
		return false
	}

	return n.Entry.Document.ChartFolder != "" && !n.Entry.UsesGuessedValues()
}
