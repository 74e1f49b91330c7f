package changechecks

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkDestructiveFields reports custom resources that now tell their operator to delete data,
// such as a Database of CloudNativePG with "ensure: absent".
func checkDestructiveFields(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range comparison.Changes {
		resource := change.After
		if resource == nil {
			continue
		}

		var before *unstructured.Unstructured
		if change.Before != nil {
			before = change.Before.Unstructured
		}

		dropped, dropsData := hazard.FindDroppedData(before, resource.Unstructured)
		if !dropsData || !resource.MayBeApplied() {
			continue
		}

		fault := finding.Fault{
			Code:    finding.DataLoss,
			Message: resource.String() + " tells its operator to delete " + dropped.What,
			Remedy:  "revert " + dropped.Path.String() + " to keep it",
		}
		edit := editCausingPaths(ctx, comparison, change, dropped.Path)
		certainty := compare.CertainUnless(dropped.Unless).Merge(certaintyOfInputs(comparison, resource, change.Fields))
		findings = append(findings, objectFinding(resource, edit, fault, certainty))
	}

	return findings
}

// checkScaleDowns reports StatefulSets that lose pods while their retention policy deletes the claims of those pods.
func checkScaleDowns(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range comparison.Changes {
		isUpdated := len(change.Fields) > 0 && !change.After.ApplyRule().CreateOnly && change.Before.Deletion() == nil
		if !isUpdated {
			continue
		}

		path := hazard.ScaleDownDeletingClaims(change.Before.Unstructured, change.After.Unstructured)
		if path != nil {
			findings = append(findings, reportScaleDown(ctx, comparison, change, path))
		}
	}

	return findings
}

// reportScaleDown returns the finding at the field that scales a StatefulSet down.
func reportScaleDown(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	path values.Path,
) Finding {
	before := change.Before
	after := change.After
	certainty := certaintyOfDeletedData(before).Merge(certaintyOfInputs(comparison, after, change.Fields))

	// Removing the field, or letting Argo CD ignore it, is the usual way to leave it to an autoscaler.
	removesReplicas := before.ValueAt("spec", "replicas") != nil && after.ValueAt("spec", "replicas") == nil
	isIgnored := compare.IgnoredDifferences(after)
	const isAutoscaled = "an autoscaler has taken over spec.replicas"
	switch {
	case isIgnored(*changedFieldAt(change, path)), removesReplicas && hasAutoscaler(after):
		certainty = compare.UnlikelyIf(isAutoscaled)
	case removesReplicas:
		certainty = compare.CertainUnless(isAutoscaled).Merge(certainty)
	}

	fault := finding.Fault{
		Code:    finding.DataLoss,
		Message: after.String() + " is scaled down and deletes the volumes of the removed pods",
		Fixes: []finding.Fix{
			{When: "to keep them", Do: "set spec.persistentVolumeClaimRetentionPolicy.whenScaled: Retain"},
		},
	}
	edit := editCausingPaths(ctx, comparison, change, path)
	return objectFinding(after, edit, fault, certainty)
}

// hasAutoscaler reports whether the revision of a workload has an autoscaler for it.
func hasAutoscaler(workload *compare.Node) bool {
	return slices.ContainsFunc(workload.Side.Nodes, func(node *compare.Node) bool {
		target, isAutoscaler := object.ScaleTarget(node.Unstructured)
		namesWorkload := isAutoscaler && target.GVK.Kind == workload.GetKind() && target.Name == workload.GetName()
		return namesWorkload && node.GetNamespace() == workload.GetNamespace() && inSameClusterAndServer(node, workload)
	})
}

// checkOperatorVolumes reports custom resources whose operator keeps their claims but stops using them.
// That happens when such a resource is renamed, or no longer asks for storage.
func checkOperatorVolumes(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range comparison.Changes {
		before := change.Before
		if before == nil || !hazard.HasOperatorVolumes(before.Unstructured) || before.RefusedWithoutNamespace() {
			continue
		}

		if change.After == nil {
			findings = append(findings, checkRenamedResource(ctx, comparison, before)...)
		} else if !hazard.HasOperatorVolumes(change.After.Unstructured) {
			findings = append(findings, reportRemovedStorage(ctx, comparison, change))
		}
	}

	return findings
}

// checkRenamedResource reports that the replacement of a deleted resource does not find the old claims.
// If the data is deleted with the resource, checkDeletions reports that instead.
func checkRenamedResource(ctx context.Context, comparison *compare.Comparison, removed *compare.Node) []Finding {
	if removed.HoldsData() || removed.Deletion() == nil {
		return nil
	}

	replacement := removed.ReplacementResource()
	if replacement == nil {
		return nil
	}

	fault := finding.Fault{
		Code:    finding.DataLoss,
		Message: replacement.String() + " replaces " + removed.String() + " and starts on empty volumes",
		Remedy:  adviceKeepName,
	}
	edit := additionEdit(ctx, comparison, replacement)
	return []Finding{objectFinding(replacement, edit, fault, compare.CertainUnless(dataNotNeededCondition))}
}

func reportRemovedStorage(ctx context.Context, comparison *compare.Comparison, change *compare.Change) Finding {
	fault := finding.Fault{
		Code:    finding.DataLoss,
		Message: change.After.String() + " starts without its data: it no longer asks for storage",
		Remedy:  "keep its storage",
	}
	edit := editCausingPaths(ctx, comparison, change, values.Path{"spec", "storage"})
	return objectFinding(change.After, edit, fault, compare.CertainUnless(dataNotNeededCondition))
}
