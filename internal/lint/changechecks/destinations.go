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

// checkChangedDestinations warns of an Application, Kustomization or HelmRelease that deploys to another cluster
// after the change, while its data stays in the old cluster. The finding is never certain, because the files do not
// show whether two cluster names or kubeconfigs lead to the same cluster.
func checkChangedDestinations(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, before := range comparison.Base.Nodes {
		if !changesDestination(before) {
			continue
		}

		abandoned := abandonedDataNames(before, reportedByVolumeCheck(comparison))
		if len(abandoned) == 0 {
			continue
		}

		after := before.InOtherRevision
		fault := finding.Fault{
			Code: finding.DataLoss,
			Message: fmt.Sprintf("%s moves from %s to %s, and the data of %s stays behind",
				after, destinationName(before), destinationName(after), joinNames(abandoned)),
			Remedy: "restore the data in the new cluster",
			Fixes:  []finding.Fix{{Do: "keep the destination"}},
		}
		edit, _ := firstSpecEdit(ctx, comparison, after)
		certainty := compare.UnlikelyIf("both are the same cluster")
		findings = append(findings, objectFinding(after, edit, fault, certainty))
	}

	return findings
}

// changesDestination reports whether a resource of the base will apply its objects to another known API server.
func changesDestination(before *compare.Node) bool {
	after := before.InOtherRevision
	if after == nil || len(before.Children()) == 0 {
		return false
	}

	newServer := after.TargetServer()
	return newServer != before.TargetServer() && !before.IsNeverUpdated() && !after.HasPlaceholder(newServer)
}

func destinationName(owner *compare.Node) string {
	return cmp.Or(owner.TargetServer(), "its own cluster")
}

// abandonedDataNames names the objects with data that an owner of the base applies, directly or through other owners.
// It leaves out deleted objects and reported objects, which have findings of their own.
func abandonedDataNames(owner *compare.Node, reported map[*compare.Node]bool) []string {
	var names []string
	for _, child := range owner.Children() {
		if hasOwnData(child) && !reported[child] && child.Deletion() == nil {
			names = append(names, child.String())
		}
		names = append(names, abandonedDataNames(child, reported)...)
	}

	return names
}

// hasOwnData reports whether an object has data that the new cluster would miss.
func hasOwnData(node *compare.Node) bool {
	if !node.HoldsData() && !hazard.HasClaimTemplates(node.Unstructured) {
		return false
	}
	if node.Kind == kindClaim {
		return hasWriter(node)
	}

	// A Namespace or a CRD holds data only through other objects.
	return !deploy.IsNamespaceOrCRD(node.Unstructured)
}

// hasWriter reports whether a workload writes to a PersistentVolumeClaim.
func hasWriter(claim *compare.Node) bool {
	return slices.ContainsFunc(claim.Side.Nodes, func(workload *compare.Node) bool {
		canMount := workload.ID.Namespace == claim.ID.Namespace && inSameClusterAndServer(workload, claim)
		return canMount && hazard.WritesTo(workload.Unstructured, claim.ID.Name)
	})
}

// reportedByVolumeCheck returns the workloads of the base that lose access to their data, and their claims.
// Reporting them is left to checkVolumeMounts.
func reportedByVolumeCheck(comparison *compare.Comparison) map[*compare.Node]bool {
	reported := map[*compare.Node]bool{}
	for _, change := range continuedWorkloads(comparison) {
		before := change.Before
		sameServer := change.After.SharesAPIServer(before)
		for _, hidden := range hazard.FindHiddenData(before.Unstructured, change.After.Unstructured, sameServer) {
			reported[before] = true
			reported[findClaim(before, hidden.Claim)] = true
		}
	}

	return reported
}
