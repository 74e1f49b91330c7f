package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// unservedObjects reports the objects of a Helm command whose kind or version comes only with the
// new chart's crds folder, which "helm upgrade" does not apply.
func unservedObjects(_ context.Context, c *compare.Comparison) []Finding {
	if !slices.ContainsFunc(c.Head.Releases, isUpgradedByHelmCommand) {
		return nil
	}

	running := definitionsOf(c.Base)
	next := definitionsOf(c.Head)
	var out []Finding
	reported := map[string]bool{}
	for _, n := range c.Head.Nodes {
		api := n.GetAPIVersion() + "/" + n.GetKind()
		if c.UpgradeOf(n) == nil || !appliedOnUpgrade(n) || reported[api] {
			continue
		}

		crd := next.serving(n)
		isSkipped := crd != nil && crd.Role == deploy.CRDFolder
		if !isSkipped || running.serving(n) != nil || isKnownAsServed(c, n) {
			continue
		}

		reported[api] = true
		out = append(out, objectFinding(n, c.UpgradeOf(n).ChartEdit("", diff.Field{}), finding.Fault{
			Code: finding.CRDNotUpgraded,
			Message: fmt.Sprintf(
				"the upgrade fails until CRD %s is applied: %s needs %s, and Helm does not upgrade the crds folder",
				crd.GetName(),
				n,
				n.GetAPIVersion(),
			),
			Fixes: []finding.Fix{{Steps: []finding.Step{
				{Do: `apply that CRD, which "helm show crds" prints`},
				{Do: "run this check again with", Copy: "--api-versions " + api},
			}}},
		}, compare.Certainty{}))
	}

	return out
}

// serving returns a CRD that serves the version of a resource, or nil.
func (d definitions) serving(n *compare.Node) *compare.Node {
	for _, crd := range d.of(n) {
		if _, served := crd.Version(n.GroupVersionKind().Version); served {
			return crd.node
		}
	}
	return nil
}

// isKnownAsServed reports whether --api-versions, --crds or a running object shows that the cluster
// serves a kind in a version.
func isKnownAsServed(c *compare.Comparison, n *compare.Node) bool {
	kind := n.GroupVersionKind()
	for _, given := range c.Base.CRDs {
		if crd := definition.ReadCRD(given); crd != nil && crd.Kind == kind.GroupKind() {
			if _, served := crd.Version(kind.Version); served {
				return true
			}
		}
	}
	declared := c.Base.Options.Cluster(n.Entry.Cluster).Capabilities.APIVersions
	return slices.Contains(declared, n.GetAPIVersion()+"/"+kind.Kind) ||
		slices.ContainsFunc(c.Base.Nodes, func(old *compare.Node) bool { return old.GroupVersionKind() == kind })
}
