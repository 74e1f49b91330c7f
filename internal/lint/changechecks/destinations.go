package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// movedOwners finds the resources that get another destination, and leave data behind. The files do
// not tell whether two names or kubeconfigs stand for one cluster, so this is never certain.
func movedOwners(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, old := range c.Base.Nodes {
		n := old.InOtherRevision
		if n == nil || len(old.Children()) == 0 || old.TargetServer() == n.TargetServer() || old.IsNeverUpdated() ||
			n.HasPlaceholder(n.TargetServer()) {
			continue
		}

		left := dataBelow(old, reportedAtWorkloads(c))
		if len(left) == 0 {
			continue
		}

		const own = "its own cluster"
		at, _ := firstEdit(ctx, c, n)
		out = append(out, objectFinding(n, at, finding.Fault{
			Code:   finding.DataLoss,
			Remedy: "restore the data in the new cluster",
			Fixes:  []finding.Fix{{Do: "keep the destination"}},
			Message: fmt.Sprintf(
				"%s moves from %s to %s, and the data of %s stays behind",
				n,
				cmp.Or(old.TargetServer(), own),
				cmp.Or(n.TargetServer(), own),
				joinNames(left),
			),
		}, compare.CertainUnless("both are the same cluster")))
	}

	return out
}

// dataBelow names the objects of the base that an owner applies, that have data of their own, and that are not deleted.
func dataBelow(owner *compare.Node, except map[*compare.Node]bool) (names []string) {
	for _, n := range owner.Children() {
		hasData := n.HoldsData() || hazard.HasVolumes(n.Unstructured)
		if n.Kind == kindClaim {
			hasData = hasData && isWritten(n)
		}
		if hasData && !deploy.IsNamespaceOrCRD(n.Unstructured) && !except[n] && n.Deletion() == nil {
			names = append(names, n.String())
		}
		names = append(names, dataBelow(n, except)...)
	}
	return names
}

// isWritten reports whether a workload writes to a claim. Otherwise nothing would miss its data.
func isWritten(claim *compare.Node) bool {
	return slices.ContainsFunc(claim.Side.Nodes, func(n *compare.Node) bool {
		return n.ID.Namespace == claim.ID.Namespace && inSameClusterAndServer(n, claim) &&
			hazard.WritesTo(n.Unstructured, claim.ID.Name)
	})
}

// reportedAtWorkloads returns the workloads of the base that volumeUse reports for going on in
// another cluster, and their claims.
func reportedAtWorkloads(c *compare.Comparison) map[*compare.Node]bool {
	reported := map[*compare.Node]bool{}
	for _, ch := range continuedWorkloads(c) {
		for _, h := range hazard.FindHiddenData(ch.Before.Unstructured, ch.After.Unstructured, ch.After.SharesAPIServer(ch.Before)) {
			reported[ch.Before], reported[claimOf(ch.Before, h.Claim)] = true, true
		}
	}
	return reported
}
