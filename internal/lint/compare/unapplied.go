package compare

import (
	"path"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// asApplied returns the release of an entry as its controller has it. One whose values the
// controller cannot read renders nothing, although the check goes on with the rest of them.
func asApplied(e *lint.Entry) *lint.Release {
	stopsController := func(f lint.Finding) bool {
		ofValues := (f.Code == finding.ReferenceMissing && len(e.Release.Missing) > 0) ||
			f.Code == finding.ValuesReferenceInvalid
		return ofValues && f.Severity == finding.Error && f.Object == finding.Object{}
	}
	if r := e.Release; r.GitOps == nil || r.Rendered == nil || !slices.ContainsFunc(e.Findings, stopsController) {
		return e.Release
	}
	unrendered := *e.Release
	unrendered.Rendered = nil
	return &unrendered
}

// InRepairedBuild reports whether a manifest of the base belongs to a build that fails there, and
// works in the new revision. The cluster has what an earlier commit built.
func (c *Comparison) InRepairedBuild(n *Node) bool {
	return n.Release == nil && n.Owner != nil && slices.ContainsFunc(c.Gaps(), func(g Gap) bool {
		return g.IsRepaired() && g.Release == nil && slices.Contains(g.owners, n.Owner)
	})
}

// IsRepaired reports whether a gap is a failure that no controller gets past, and that the new revision does not have.
func (g Gap) IsRepaired() bool {
	fails := g.Problem.Code != "" && g.Problem.Severity == finding.Error
	return fails && !g.PersistsInHead && !g.MayBeWithdrawn()
}

// MayBeWithdrawn reports whether the base names a chart version or Git revision that its server does not have.
// The cluster may have installed it before it was deleted there.
func (g Gap) MayBeWithdrawn() bool {
	if g.Release == nil {
		return g.Problem.NotServed
	}

	return slices.ContainsFunc(g.Entry.Findings, func(f lint.Finding) bool {
		ofGitLabCore := f.Code == finding.VersionUnavailable && f.Severity == finding.Error
		return f.NotServed || ofGitLabCore
	})
}

// RepairsValues reports whether the base seems to misname a source of values, which would stop its
// controller, and the change corrects only that.
func (u *Upgrade) RepairsValues() bool {
	isMisnamed := func(f lint.Finding) bool {
		return f.Code == finding.ReferenceMissing && f.Object == finding.Object{}
	}
	before := u.Before.Resource
	after := u.After.Resource
	sameCount := len(
		values.MapsAt(before.Object, "spec", "valuesFrom"),
	) == len(
		values.MapsAt(after.Object, "spec", "valuesFrom"),
	)
	nothingElse := sameCount && !u.ChartChanged() &&
		reflect.DeepEqual(before.ValueAt("spec", "values"), after.ValueAt("spec", "values"))
	return nothingElse && len(u.Before.Missing) > len(u.After.Missing) &&
		slices.ContainsFunc(u.Before.Entry.Findings, isMisnamed)
}

// startsBeingApplied reports whether nothing applies an object of the base, and an owner of the new
// revision applies one of its name.
func (n *Node) startsBeingApplied() bool {
	if !n.Side.IsBase || !n.Entry.LeftOver {
		return false
	}
	return slices.ContainsFunc(n.Side.Other.Nodes, func(other *Node) bool {
		if other.Owner == nil || other.InOtherRevision != nil || other.Kind != n.Kind || other.ID.Name != n.ID.Name {
			return false
		}
		return n.ID.Namespace == "" || other.ID.Namespace == n.ID.Namespace
	})
}

// IsOfUnappliedObject reports whether the base applies nothing that a deletion could take, as far as its files
// tell: the trigger is in a file or an overlay that no cluster gets, or is an Application that only
// stands beside the app of apps.
func (d *Deletion) IsOfUnappliedObject() bool {
	t := d.Trigger
	if t.Entry.LeftOver || t.isMovedChart() {
		return true
	}
	if t.Owner != nil || t.AppliesItself() || (!argocd.IsOwner(t.Kind) && t.Kind != flux.KindKustomization) {
		return false
	}

	isOriginal := func(other *Node) bool {
		return other != t && other.InOtherRevision != nil && other.TargetServer() == t.TargetServer() &&
			other.sourcePath() == t.sourcePath() &&
			t.sourcePath() != "."
	}
	if t.Kind == flux.KindKustomization { // Elsewhere it may be for a cluster whose root is not in the files.
		file, _ := t.Side.Snapshot.Inside(t.rootFile())
		return convention.IsCopy(file) && slices.ContainsFunc(t.Side.NodesByID[t.ID], isOriginal)
	}

	return t.isLoose() || slices.ContainsFunc(t.Side.NodesByID[t.ID], isOriginal)
}

// isLoose reports whether a root of Argo CD is in no cluster and no environment's folder, while an
// app of apps applies others.
func (n *Node) isLoose() bool {
	file, _ := n.Side.Snapshot.Inside(n.Entry.Document.File)
	if n.Entry.Cluster != "" || n.Entry.Document.ChartFolder != "" ||
		len(convention.EnvironmentsOf([]string{path.Dir(file)})) > 0 {
		return false
	}
	return slices.ContainsFunc(n.Side.Nodes, func(other *Node) bool {
		return argocd.IsOwner(other.Kind) && other.OwnedBy(argocd.KindApplication) && other.Entry.Cluster != ""
	})
}

// isMovedChart reports whether a chart that no known release installs gets another folder. That by
// itself uninstalls nothing.
func (n *Node) isMovedChart() bool {
	isLoneChart := func(chart *Node) bool {
		return chart.Entry.UsesGuessedValues() && chart.Owner == nil && chart.InOtherRevision == nil && chart.OnlyRelease() != nil
	}
	return isLoneChart(n) && slices.ContainsFunc(n.Side.Other.Releases, func(r *ReleaseNode) bool {
		return isLoneChart(r.Resource) && r.ChartName() == n.OnlyRelease().ChartName()
	})
}

// isUnapplied reports whether an object comes from a file that no known cluster gets.
func (c *Comparison) isUnapplied(n *Node) bool {
	if n.isLeftOutByFlux() {
		return true
	}
	if n.Release != nil {
		n = n.Release.Resource
	}
	counterpartIsCopy := n.InOtherRevision != nil && n.Owner == nil && n.InOtherRevision.isUnappliedCopy()
	isLeftOver := n.Entry.LeftOver || n.isUnappliedCopy() || counterpartIsCopy
	return isLeftOver && !slices.Contains(c.readByUnbuilt, n.ownFile())
}

// isLeftOutByFlux reports whether an object comes from a file that is left out by the Flux
// Kustomizations which apply its repository.
func (n *Node) isLeftOutByFlux() bool {
	d := n.Entry.Document
	if d.Cluster != "" || d.Built != nil || d.AppliedBy() != nil || d.ChartFolder != "" {
		return false
	}
	// What starts a cluster is applied by hand.
	if kind := deploy.KindIn(d.Object); kind != flux.KindHelmRelease && !apiserver.IsBuiltIn(d.GroupVersionKind()) {
		return false
	}
	return n.Side.fleet.Layout().ByFlux
}

// isUnappliedCopy reports whether a resource of Argo CD has no owner, while another root applies it from another file.
func (n *Node) isUnappliedCopy() bool {
	if n.Owner != nil || !argocd.IsOwner(n.Kind) || n.AppliesItself() {
		return false
	}
	return slices.ContainsFunc(n.Side.NodesByID[n.ID], func(other *Node) bool {
		hasOtherRoot := other.Owner != nil && !slices.Contains(slices.Collect(other.SelfAndOwners()), n)
		return hasOtherRoot && other.TargetServer() == n.TargetServer() && other.sourcePath() == n.sourcePath()
	})
}
