package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// keepsOwner reports whether an object of the base revision is still applied by the same owner, such as its
// Kustomization, so that the owner does not prune it. headOwner is that owner in the head revision, and may be nil.
//
// If the repository does not say which tool applies the object, it is enough that the head still has the object.
func (n *Node) keepsOwner(headOwner *Node) bool {
	if n.InOtherRevision == nil {
		return false
	}

	return n.InOtherRevision.Owner == headOwner || !n.HasKnownTool() || n.isStillBuiltBy(headOwner)
}

// isStillBuiltBy reports whether the build of a head Kustomization contains a base object. Node.Owner alone does not
// tell, because it can name another owner when two Kustomizations apply each other.
func (n *Node) isStillBuiltBy(kustomization *Node) bool {
	if kustomization == nil || kustomization.Kind != flux.KindKustomization || n.Cluster() == "" {
		return false
	}

	for _, headObject := range n.Side.Other.NodesByID[n.ID] {
		isPlainManifest := headObject.Release == nil && headObject.Role == deploy.Regular
		if !isPlainManifest || headObject.Cluster() != n.Cluster() {
			continue
		}

		applier := headObject.Entry.Document.AppliedBy()
		if applier != nil && lint.Identify(applier.Object) == kustomization.ID {
			return true
		}
	}

	return false
}

// readsChangedFilesIfKept reports whether the change removes an owner and also edits the folders that the owner reads.
//
// An annotation that keeps such an owner in the cluster does not protect its objects. For example, a kept Kustomization
// goes on reading its folder, and fails or prunes if the same commit deletes the manifests there.
func (n *Node) readsChangedFilesIfKept() bool {
	if n.AppliedInHead() != nil {
		return false
	}

	folders := sourceFolders(n.Object)
	if chartFolder, isLocal := n.ChartFolder(); isLocal {
		folders = append(folders, chartFolder)
	}

	return slices.ContainsFunc(folders, n.Side.files.hasChangesIn)
}
