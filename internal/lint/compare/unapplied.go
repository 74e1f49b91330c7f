package compare

import (
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// IsOfUnappliedObject reports whether the files suggest that no cluster has the object that triggers the deletion.
//
// Repositories also hold examples, backups and overlays that nothing applies. Removing those probably loses no data,
// so it gets at most a warning.
func (d *Deletion) IsOfUnappliedObject() bool {
	trigger := d.Trigger
	if trigger.Entry.LeftOver || trigger.isMovedChart() {
		return true
	}
	if trigger.Owner != nil || trigger.AppliesItself() {
		return false
	}

	switch {
	case trigger.Kind == flux.KindKustomization:
		// The file must be named like a copy, as backup/root.yaml is. Any other file may be for a cluster whose root is
		// not in the repository.
		file := trigger.Side.repositoryPath(trigger.rootFile())
		return convention.IsCopy(file) && trigger.hasSurvivingOriginal()
	case argocd.IsOwner(trigger.Kind):
		return trigger.isOutsideAppOfApps() || trigger.hasSurvivingOriginal()
	default:
		return false
	}
}

// hasSurvivingOriginal reports whether another resource with the same ID deploys the same folder, and is in both
// revisions.
func (n *Node) hasSurvivingOriginal() bool {
	if n.sourcePath() == "." {
		return false
	}

	return slices.ContainsFunc(n.Side.NodesByID[n.ID], func(other *Node) bool {
		return other != n && other.InOtherRevision != nil && haveSameFolderAndTarget(other, n)
	})
}

func haveSameFolderAndTarget(a, b *Node) bool {
	return a.TargetServer() == b.TargetServer() && a.sourcePath() == b.sourcePath()
}

// isOutsideAppOfApps reports whether the repository applies its Applications through an app of apps, while this Argo CD
// resource belongs to no cluster, no chart and no environment's folder.
func (n *Node) isOutsideAppOfApps() bool {
	if n.Entry.Cluster != "" || n.Entry.Document.ChartFolder != "" {
		return false
	}

	folder := path.Dir(n.Side.repositoryPath(n.Entry.Document.File))
	if len(convention.EnvironmentsOf([]string{folder})) > 0 {
		return false
	}

	return slices.ContainsFunc(n.Side.Nodes, func(other *Node) bool {
		return argocd.IsOwner(other.Kind) && other.OwnedBy(argocd.KindApplication) && other.Entry.Cluster != ""
	})
}

// isMovedChart reports whether a chart that no known release installs moves to another folder. Such a move by itself
// uninstalls nothing.
func (n *Node) isMovedChart() bool {
	if !n.isUnpairedStandaloneChart() {
		return false
	}

	chartName := n.OnlyRelease().ChartName()

	return slices.ContainsFunc(n.Side.Other.Releases, func(release *ReleaseNode) bool {
		return release.Resource.isUnpairedStandaloneChart() && release.ChartName() == chartName
	})
}

// isUnpairedStandaloneChart reports whether the node is a chart folder that no known release installs, and that only
// one revision has.
func (n *Node) isUnpairedStandaloneChart() bool {
	isStandaloneChart := n.Entry.UsesGuessedValues() && n.Owner == nil && n.OnlyRelease() != nil

	return isStandaloneChart && n.InOtherRevision == nil
}

// startsBeingApplied reports whether nothing applies a base object, and an owner in the head applies a new object of
// that kind and name. The owner may add a namespace.
func (n *Node) startsBeingApplied() bool {
	if !n.Side.IsBase || !n.Entry.LeftOver {
		return false
	}

	return slices.ContainsFunc(n.Side.Other.Nodes, func(other *Node) bool {
		isNewlyApplied := other.Owner != nil && other.InOtherRevision == nil
		if !isNewlyApplied || other.Kind != n.Kind || other.ID.Name != n.ID.Name {
			return false
		}

		return n.ID.Namespace == "" || other.ID.Namespace == n.ID.Namespace
	})
}

// isUnapplied reports whether an object comes from a file that no known cluster gets. The diff says so in its heading.
func (c *Comparison) isUnapplied(n *Node) bool {
	if n.isLeftOutByFlux() {
		return true
	}

	manifest := n
	if n.Release != nil {
		manifest = n.Release.Resource
	}

	other := manifest.InOtherRevision
	isCopyInOtherRevision := other != nil && manifest.Owner == nil && other.isUnappliedCopy()
	isLeftOver := manifest.Entry.LeftOver || manifest.isUnappliedCopy() || isCopyInOtherRevision

	// A source that is not built, such as a plugin, may still apply the file.
	return isLeftOver && !slices.Contains(c.readByUnbuilt, manifest.ownFile())
}

// isLeftOutByFlux reports whether Flux applies the repository, and none of its Kustomizations has the object's file.
func (n *Node) isLeftOutByFlux() bool {
	document := n.Entry.Document
	if document.Cluster != "" || document.Built != nil || document.AppliedBy() != nil || document.ChartFolder != "" {
		return false
	}

	// Other custom resources may bootstrap a cluster, and are then applied by hand.
	isHelmRelease := deploy.KindIn(document.Object) == flux.KindHelmRelease
	if !isHelmRelease && !apiserver.IsBuiltIn(document.GroupVersionKind()) {
		return false
	}

	return n.Side.fleet.Layout().ByFlux
}

// isUnappliedCopy reports whether an Argo CD resource has no owner, while another root applies the same resource from
// another file.
func (n *Node) isUnappliedCopy() bool {
	if n.Owner != nil || !argocd.IsOwner(n.Kind) || n.AppliesItself() {
		return false
	}

	return slices.ContainsFunc(n.Side.NodesByID[n.ID], func(other *Node) bool {
		hasOtherRoot := other.Owner != nil && !other.isAtOrBelow(n)
		return hasOtherRoot && haveSameFolderAndTarget(other, n)
	})
}
