package changechecks

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// unappliedKeepAnnotation warns of data that only an annotation keeps, if a suspended owner may never have applied
// that annotation. The annotation is on the object itself, or on an owner whose deletion would delete the object.
func unappliedKeepAnnotation(ctx context.Context, c *compare.Comparison, k keepAdvisor, data *compare.Node) []Finding {
	for annotated := range data.SelfAndOwners() {
		suspended := suspendedOwner(annotated)
		if suspended != nil {
			if deletion := deletionWithoutAnnotation(annotated); deletion != nil {
				edit, why := explainDeletion(ctx, c, data, deletion)
				setting := annotated.KeepSetting()
				resume := deployFirstStep(fmt.Sprintf("spec.suspend: false on %s in a commit of its own", suspended))
				fix := k.completeFix(data, setting, toKeep, resume)
				unless := fmt.Sprintf("%s was applied before %s was suspended", setting, suspended)

				return []Finding{objectFinding(data, edit, dataLossFault(data, why).WithFix(fix), compare.CertainUnless(unless))}
			}
		}

		if annotated.Owner == nil || !annotated.DeleteRule().Cascades {
			break
		}
	}

	return nil
}

// suspendedOwner returns the suspended Flux resource that keeps edits of an object from the cluster, or nil.
// A rendered object also depends on the Kustomization that applies the values of its HelmRelease.
func suspendedOwner(n *compare.Node) *compare.Node {
	owner := n.Owner
	switch {
	case owner == nil:
		return nil
	case flux.IsOwner(owner.Kind) && flux.IsSuspended(owner.Unstructured):
		return owner
	case n.Release != nil:
		return suspendedOwner(owner)
	}

	return nil
}

// deletionWithoutAnnotation returns how the change deletes an object without its keep annotation, or nil.
func deletionWithoutAnnotation(n *compare.Node) *compare.Deletion {
	key, _, _ := strings.Cut(n.DeleteRule().KeepAnnotation, ": ")
	if n.ValueAt("metadata", "annotations", key) == nil && n.ValueAt("metadata", "labels", key) == nil {
		return nil
	}

	live := *n
	live.Unstructured = n.DeepCopy()
	unstructured.RemoveNestedField(live.Object, "metadata", "annotations", key)
	unstructured.RemoveNestedField(live.Object, "metadata", "labels", key) // A Kustomization also reads it as a label.

	deletion := live.Deletion()
	if deletion != nil && deletion.Trigger == &live {
		deletion.Trigger = n
	}

	return deletion
}
