package compare

import (
	"context"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// ReleaseNode is one Helm release in one of the two compared revisions. It links the release's chart and values to the
// nodes of its rendered objects, and to the same release in the other revision.
type ReleaseNode struct {
	*lint.Release
	// Entry is the check result of the release, with its findings.
	Entry *lint.Entry
	// Resource is the object that declares the release, such as a HelmRelease or an Application.
	Resource *Node
	// Objects are the rendered objects. There are none if the release was not rendered.
	Objects []*Node
	// InOtherRevision is the same release in the other revision. It is nil if the release is added or removed.
	InOtherRevision *ReleaseNode
	// HasSameInputs is true if the other revision has the release with the same inputs.
	HasSameInputs bool
	// Edited is true if the release is added or removed, or if its own inputs differ. Inputs that come from its
	// cluster, such as the version of Helm, do not count.
	Edited bool
	// Upgrade is nil unless the change makes Helm upgrade the release.
	Upgrade *HelmUpgrade

	signature signature
	// selfInstaller holds the result of findSelfInstaller, which the check of each object needs.
	selfInstaller *Node
}

// OnlyRelease returns the release of a resource that declares exactly one, and nil otherwise.
func (n *Node) OnlyRelease() *ReleaseNode {
	if len(n.Releases) != 1 {
		return nil
	}

	return n.Releases[0]
}

// ChartFolder returns the chart folder of the resource's only release. See ReleaseNode.ChartFolder.
func (n *Node) ChartFolder() (folder string, isLocal bool) {
	if release := n.OnlyRelease(); release != nil {
		return release.ChartFolder()
	}

	return "", false
}

// ChartFolder returns the folder of the repository that holds the release's chart. isLocal is false for an archive, and
// for a chart from a registry or another repository.
func (r *ReleaseNode) ChartFolder() (folder string, isLocal bool) {
	if !hasChartInWorkTree(r.Release) {
		return "", false
	}

	folder = r.GitOps.Chart.Path

	return folder, r.Resource.Side.HasPath(path.Join(folder, "Chart.yaml"))
}

// hasChartInWorkTree reports whether a release reads its chart from the checked repository. Only the files of other
// checkouts have a Label.
func hasChartInWorkTree(release *lint.Release) bool {
	return release.GitOps != nil && release.GitOps.Chart.Files != nil && release.GitOps.Chart.Label == nil
}

// ChartName returns the name of the release's chart, even if the chart could not be loaded.
func (r *ReleaseNode) ChartName() string {
	switch {
	case r.Chart != nil:
		return r.Chart.Ref.Name
	case r.GitOps != nil:
		return r.GitOps.Chart.Name
	default:
		return ""
	}
}

// chartFault returns an empty fault at the field that names the chart, for use with Entry.Locate.
func (r *ReleaseNode) chartFault() finding.Fault { return finding.Fault{Field: r.Check.Fields.Chart} }

// chartDefaults returns the default values of the release's chart and its subcharts.
func (r *ReleaseNode) chartDefaults() map[string]any {
	defaults, err := r.Tools.Schemas.Defaults(r.Chart)
	if err != nil {
		return nil // The chart has rendered, so missing defaults only make the comparison less precise.
	}

	return defaults
}

// valuesWithDefaults returns the release's values, merged over the defaults of its chart.
func (r *ReleaseNode) valuesWithDefaults() map[string]any {
	return mergeValues(r.chartDefaults(), r.Effective.Values()).Values()
}

func (r *ReleaseNode) isRenderedInBothRevisions() bool {
	return r.Rendered != nil && r.InOtherRevision != nil && r.InOtherRevision.Rendered != nil
}

// RenderFailure returns the finding that kept the release from being rendered. Without such a finding, it returns a
// general fault about incomplete values.
func (r *ReleaseNode) RenderFailure() finding.Fault {
	i := slices.IndexFunc(r.Entry.Findings, StopsRender)
	if i >= 0 && r.Rendered == nil {
		return r.Entry.Findings[i].Fault
	}

	return finding.Fault{Message: "its values are incomplete"}
}

// StopsRender reports whether a finding can be the reason why its release is not rendered.
func StopsRender(f lint.Finding) bool {
	return f.Unchecked != "" || f.Severity == finding.Error || f.Code == finding.RenderFailed
}

// objectOwner returns the owner of the rendered objects. For a chart in the helmCharts of a kustomization file, that is
// the resource that applies the file, if it is known.
func (r *ReleaseNode) objectOwner() *Node {
	if r.Applier == chartcheck.Kustomize && r.Resource.Owner != nil {
		return r.Resource.Owner
	}

	return r.Resource
}

// nodesOf creates the nodes for a render of the release, CRDs and hooks first. It does not add them to a Side.
func (r *ReleaseNode) nodesOf(rendered *render.Result) []*Node {
	const includeUpgradeOnly = true

	scope := r.Resource.Side.scopeIn(r.Entry.Cluster)

	var crdsAndHooks, others []*Node
	for _, o := range r.Entry.ObjectsToApply(rendered, includeUpgradeOnly) {
		n := &Node{Placed: o.Place(scope), Entry: r.Entry, Release: r, Owner: r.objectOwner()}
		if o.DeployObject().InCRDFolder || helm.IsHook(o.Unstructured) {
			crdsAndHooks = append(crdsAndHooks, n)
		} else {
			others = append(others, n)
		}
	}

	return append(crdsAndHooks, others...)
}

// SkippedNodes renders a release that was skipped because the change does not affect its cluster, and returns its
// objects. They are the same in both revisions, so the InOtherRevision of each node is the node itself.
func (r *ReleaseNode) SkippedNodes(ctx context.Context) []*Node {
	if r.Entry.UsesGuessedValues() {
		return nil
	}

	rendered := r.RenderDeferred(ctx)
	if rendered == nil {
		return nil
	}

	nodes := r.nodesOf(rendered)
	for _, n := range nodes {
		n.Side = r.Resource.Side
		n.InOtherRevision = n
	}

	return nodes
}
