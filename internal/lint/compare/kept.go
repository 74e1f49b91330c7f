package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// keptWithOtherFiles reports whether a resource of the base would go on with files that the change
// edits, if a setting kept it in the cluster although no owner has it any more. It may then fail or
// prune, so keeping it does not keep what it applies.
func (n *Node) keptWithOtherFiles() bool {
	folders := sourceFolders(n.Object)
	if folder, inGit := n.ChartFolder(); inGit {
		folders = append(folders, folder)
	}
	return n.AppliedInHead() == nil && slices.ContainsFunc(folders, n.Side.files.changedIn)
}

// ChartFolder returns where the repository has the chart of a resource with one release, or false.
func (n *Node) ChartFolder() (string, bool) {
	if r := n.OnlyRelease(); r != nil {
		return r.ChartFolder()
	}
	return "", false
}

// stillBuiltBy reports whether a Kustomization of the new revision has an object of the base in its
// build. The graph may give the object another owner when two Kustomizations apply each other.
func (n *Node) stillBuiltBy(next *Node) bool {
	if next == nil || next.Kind != flux.KindKustomization || n.Cluster() == "" {
		return false
	}
	return slices.ContainsFunc(n.Side.Other.NodesByID[n.ID], func(other *Node) bool {
		by := other.Entry.Document.AppliedBy()
		written := by != nil && other.Release == nil && other.Role == deploy.Regular
		return written && lint.Identify(by.Object) == next.ID && other.Cluster() == n.Cluster()
	})
}

// keepsSpec reports whether a resource of the base has the same spec in the new revision. It
// then applies the new files, whether or not its owner fails.
func (n *Node) keepsSpec() bool { return n.Side.IsBase && !n.SpecChanged() }
