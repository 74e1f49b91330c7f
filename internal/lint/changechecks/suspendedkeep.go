package changechecks

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkUnappliedKeepAnnotation reports data that only an annotation protects from deletion, if a suspended Flux
// resource may never have applied that annotation. The annotation only has an effect once it is in the cluster.
// It may be on the object with the data, or on an owner whose deletion would cascade to that object.
func checkUnappliedKeepAnnotation(
	ctx context.Context,
	comparison *compare.Comparison,
	advisor keepAdvisor,
	data *compare.Node,
) []Finding {
	for _, annotated := range selfAndCascadingOwners(data) {
		suspended := findSuspendedOwner(annotated)
		if suspended == nil {
			continue
		}

		deletion := deletionWithoutAnnotation(annotated)
		if deletion == nil {
			continue
		}

		edit, reason := explainDeletion(ctx, comparison, data, deletion)
		setting := annotated.KeepSetting()
		resume := deployFirstStep(fmt.Sprintf("spec.suspend: false on %s in a commit of its own", suspended))
		fault := dataLossFault(data, reason).WithFix(advisor.completeFix(data, setting, purposeKeep, resume))

		unless := fmt.Sprintf("%s was applied before %s was suspended", setting, suspended)
		certainty := compare.CertainUnless(unless).Merge(certaintyOfDeletedData(data))
		return []Finding{objectFinding(data, edit, fault, certainty)}
	}

	return nil
}

// selfAndCascadingOwners returns an object and the owners whose deletion would delete it, the nearest first.
func selfAndCascadingOwners(node *compare.Node) []*compare.Node {
	chain := []*compare.Node{node}
	for node.Owner != nil && node.DeleteRule().Cascades {
		node = node.Owner
		chain = append(chain, node)
	}

	return chain
}

// findSuspendedOwner returns the suspended Flux resource that keeps edits of an object from the cluster, or nil.
func findSuspendedOwner(node *compare.Node) *compare.Node {
	owner := node.Owner
	switch {
	case owner == nil:
		return nil
	case flux.IsOwner(owner.Kind) && flux.IsSuspended(owner.Unstructured):
		return owner
	case node.Release != nil:
		// A rendered object also depends on the Kustomization that applies the values of its HelmRelease.
		return findSuspendedOwner(owner)
	default:
		return nil
	}
}

// deletionWithoutAnnotation returns how the change would delete an object if its keep annotation were missing.
// It returns nil if the object has no such annotation, or would stay anyway.
func deletionWithoutAnnotation(node *compare.Node) *compare.Deletion {
	// A Kustomization also accepts the key as a label.
	key, _, _ := strings.Cut(node.DeleteRule().KeepAnnotation, ": ")
	if node.ValueAt("metadata", "annotations", key) == nil && node.ValueAt("metadata", "labels", key) == nil {
		return nil
	}

	// Objects are shared between clusters and revisions, so the key is removed from a copy.
	unprotected := *node
	unprotected.Unstructured = node.DeepCopy()
	unstructured.RemoveNestedField(unprotected.Object, "metadata", "annotations", key)
	unstructured.RemoveNestedField(unprotected.Object, "metadata", "labels", key)

	deletion := unprotected.Deletion()
	if deletion != nil && deletion.Trigger == &unprotected {
		deletion.Trigger = node // Callers compare nodes by pointer, so the copy must not escape.
	}

	return deletion
}
