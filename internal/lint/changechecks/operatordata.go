package changechecks

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// droppedData returns what an operator deletes because a field of its resource now says so.
func droppedData(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, ch := range c.Changes {
		n := ch.After
		if n == nil {
			continue
		}

		var before *unstructured.Unstructured
		if ch.Before != nil {
			before = ch.Before.Unstructured
		}
		if d, drops := hazard.FindDroppedData(before, n.Unstructured); drops && n.MayBeApplied() {
			out = append(out, objectFinding(n, editCausingPaths(ctx, c, ch, d.Path), finding.Fault{
				Code:    finding.DataLoss,
				Message: n.String() + " tells its operator to delete " + d.What,
				Remedy:  "revert " + d.Path.String() + " to keep it",
			}, compare.CertainUnless(d.Unless, unknownInputCondition(c, n, ch.Fields))))
		}
	}

	return out
}

// scaledAway finds the StatefulSets that delete the claims of the pods that they give up.
func scaledAway(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, ch := range c.Changes {
		if len(ch.Fields) == 0 || ch.After.ApplyRule().CreateOnly || ch.Before.Deletion() != nil {
			continue
		}

		n := ch.After
		path := hazard.ScaleDownDeletingClaims(ch.Before.Unstructured, ch.After.Unstructured)
		if path == nil {
			continue
		}

		unless := cmp.Or(dataRetainedCondition(ch.Before), unknownInputCondition(c, n, ch.Fields))
		leftToDefault := n.ValueAt("spec", "replicas") == nil && ch.Before.ValueAt("spec", "replicas") != nil
		if leftToDefault || compare.IgnoredDifferences(n)(*changedFieldAt(ch, path)) {
			unless = "an autoscaler has taken over spec.replicas"
		}

		out = append(out, objectFinding(n, editCausingPaths(ctx, c, ch, path), finding.Fault{
			Code:    finding.DataLoss,
			Message: n.String() + " is scaled down and deletes the volumes of the removed pods",
			Fixes: []finding.Fix{
				{When: "to keep them", Do: "set spec.persistentVolumeClaimRetentionPolicy.whenScaled: Retain"},
			},
		}, compare.CertainUnless(unless)))
	}

	return out
}

// abandonedVolumes finds the custom resources whose operators keep their claims and stop using them.
func abandonedVolumes(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, ch := range c.Changes {
		old := ch.Before
		if old == nil || !hazard.HasOperatorVolumes(old.Unstructured) || old.RefusedWithoutNamespace() {
			continue
		}
		if n := ch.After; n != nil && !hazard.HasOperatorVolumes(n.Unstructured) {
			f := finding.Fault{
				Code:    finding.DataLoss,
				Message: n.String() + " starts without its data: it no longer asks for storage",
				Remedy:  "keep its storage",
			}
			out = append(out, objectFinding(n, editCausingPaths(ctx, c, ch, values.Path{"spec", "storage"}), f, compare.CertainUnless(dataNotNeeded)))
		}
		if ch.After != nil || old.HoldsData() || old.Deletion() == nil {
			continue
		}
		if n := old.ReplacementResource(); n != nil {
			f := finding.Fault{
				Code:    finding.DataLoss,
				Message: n.String() + " replaces " + old.String() + " and starts on empty volumes",
				Remedy:  keepName,
			}
			out = append(out, objectFinding(n, editCausingPaths(ctx, c, &compare.Change{After: n}), f, compare.CertainUnless(dataNotNeeded)))
		}
	}

	return out
}

// dataRetainedCondition returns a condition for an object whose data may outlive it.
func dataRetainedCondition(n *compare.Node) string {
	if unless := hazard.DataSurvivalCondition(n.Unstructured); unless != "" {
		return unless
	}
	if name := n.StringAt("spec", "volumeName"); name != "" {
		deletes := func(volume *compare.Node) bool { // Kubernetes cannot delete the files of most other volumes.
			return inSameClusterAndServer(volume, n) && volume.StringAt("spec", "persistentVolumeReclaimPolicy") == "Delete" &&
				volume.ValueAt("spec", "csi") != nil
		}
		if slices.ContainsFunc(n.Side.Find("PersistentVolume", "", name), deletes) {
			return ""
		}
		return "its PersistentVolume is retained"
	}

	var classes []*unstructured.Unstructured
	for _, class := range n.Side.Nodes {
		if class.Kind == kindStorageClass && inSameClusterAndServer(class, n) {
			classes = append(classes, class.Unstructured)
		}
	}

	if hazard.RetainedByClass(n.Unstructured, classes) {
		return "its PersistentVolume is retained, as its class says"
	}

	return ""
}
