package compare

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
)

// The ID of a root chart is its folder, so a chart that moves to another folder needs other evidence to be paired.

// pairMovedRootCharts links the moved root charts that install themselves with the same Application. If a root is split
// or merged, that Application shows which chart takes over its objects.
func pairMovedRootCharts(base, head *Side) {
	newRoots := head.movedRootsByApplication()

	for application, oldRoots := range base.movedRootsByApplication() {
		pairNamesakeRoots(oldRoots, newRoots[application])
	}
}

// movedRootsByApplication returns the root charts that the other revision lacks, by the key of their own Application.
func (s *Side) movedRootsByApplication() map[string][]*Node {
	roots := map[string][]*Node{}
	for _, n := range s.Nodes {
		if !n.isUnpairedRootChart() {
			continue
		}

		isSameRoot := func(other *Node) bool { return other.identityKey() == n.identityKey() }
		application := n.selfManagingApplication()
		if application != nil && !slices.ContainsFunc(s.Other.NodesByID[n.ID], isSameRoot) {
			key := application.identityKey()
			roots[key] = append(roots[key], n)
		}
	}

	return roots
}

// pairNamesakeRoots links root charts whose own Applications have one name, as those of different clusters often do.
// If a choice remains after the names of their folders, it sets HasUnclearMove.
func pairNamesakeRoots(oldRoots, newRoots []*Node) {
	for _, oldRoot := range oldRoots {
		newRoot := findByFolderName(oldRoot, oldRoots, newRoots)
		if newRoot != nil && findByFolderName(newRoot, newRoots, oldRoots) == oldRoot {
			pairNodes(oldRoot, newRoot)
		}
	}

	isPaired := func(root *Node) bool { return root.InOtherRevision != nil }
	oldRoots = slices.DeleteFunc(oldRoots, isPaired)
	newRoots = slices.DeleteFunc(newRoots, isPaired)

	if len(oldRoots) == 1 && len(newRoots) == 1 {
		pairNodes(oldRoots[0], newRoots[0])
		return
	}
	for _, oldRoot := range oldRoots {
		oldRoot.HasUnclearMove = len(newRoots) > 0
	}
}

// findByFolderName returns the one candidate that shares a part of its path with the root alone, or nil. For example,
// "prod" leads from clusters/prod/apps to envs/prod/apps. The peers are the roots of the root's revision, with itself.
func findByFolderName(root *Node, peers, candidates []*Node) *Node {
	var found *Node
	for _, name := range root.folderNames() {
		matches := withFolderName(candidates, name)
		if len(matches) != 1 || len(withFolderName(peers, name)) != 1 {
			continue
		}

		if found != nil && found != matches[0] {
			return nil
		}
		found = matches[0]
	}

	return found
}

func withFolderName(roots []*Node, name string) []*Node {
	lacksName := func(root *Node) bool { return !slices.Contains(root.folderNames(), name) }

	return slices.DeleteFunc(slices.Clone(roots), lacksName)
}

// folderNames returns the parts of the path of a root chart, and its endings, such as "eu/prod".
func (n *Node) folderNames() []string {
	parts := strings.Split(n.Entry.Document.ChartFolder, "/")

	names := slices.Clone(parts)
	for i := range len(parts) - 1 {
		names = append(names, strings.Join(parts[i:], "/"))
	}

	return names
}

// pairRootChartsByObjects links the remaining root charts that apply the same object in both revisions.
func pairRootChartsByObjects(head *Side) {
	for _, n := range head.Nodes {
		if n.InOtherRevision == nil || !n.Owner.isUnpairedRootChart() {
			continue
		}

		if oldRoot := n.InOtherRevision.Owner; oldRoot.isUnpairedRootChart() && !oldRoot.HasUnclearMove {
			pairNodes(oldRoot, n.Owner)
		}
	}
}

// isUnpairedRootChart reports whether the node is a declared root chart or an app of apps, and has no partner.
// It is false for nil.
func (n *Node) isUnpairedRootChart() bool {
	if n == nil || n.Owner != nil || n.InOtherRevision != nil || n.Entry.Document.ChartFolder == "" {
		return false
	}

	appliesOthers := func(child *Node) bool { return tools.IsOwner(child.Kind) }

	return !n.Entry.UsesGuessedValues() || slices.ContainsFunc(n.Children(), appliesOthers)
}

// SwitchedApplication returns the head's own Application of a base root, if it now installs another folder than the
// root does, with other objects. Otherwise it is nil. The comparison follows the root, so it holds only for a true copy.
func (n *Node) SwitchedApplication() *Node {
	oldApplication := n.selfManagingApplication()
	if oldApplication == nil || oldApplication.InOtherRevision == nil || n.InOtherRevision == nil {
		return nil
	}

	root := n.InOtherRevision
	application := oldApplication.InOtherRevision
	folder := application.sourcePath()
	if folder == oldApplication.sourcePath() || folder == cmp.Or(root.Entry.Document.ChartFolder, root.sourcePath()) {
		return nil
	}

	for _, child := range root.Children() {
		isCopy := func(other *Node) bool {
			isFromFolder := other.Owner == application || other.Entry.Document.ChartFolder == folder
			return isFromFolder && reflect.DeepEqual(other.Object, child.Object)
		}
		if !slices.ContainsFunc(root.Side.NodesByID[child.ID], isCopy) {
			return application
		}
	}

	return nil
}
