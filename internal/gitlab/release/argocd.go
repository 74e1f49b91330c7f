package release

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// protectClaims annotates the PVCs of a release's StatefulSets, so that Argo CD does not prune them.
//
// With label tracking, Argo CD prunes every object without an owner whose instance label names an
// Application, and a PVC can inherit that label from its StatefulSet. The annotations go on the PVCs
// themselves, because volumeClaimTemplates are immutable.
func (e *Engine) protectClaims(ctx context.Context, inst Instance) error {
	// The last apply has stored the result of prunableClaims.
	prefixes := e.Memory.recall(inst.UID()).claims
	if len(prefixes) == 0 {
		return nil
	}

	namespace := inst.Owner.Release.Namespace
	tenant, err := e.ClientFor(namespace)
	if err != nil {
		return err
	}

	claims := &metav1.PartialObjectMetadataList{}
	claims.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaimList"))
	if err := tenant.List(ctx, claims, client.InNamespace(namespace)); err != nil {
		return fmt.Errorf("list the claims of the StatefulSets: %w", err)
	}

	for _, claim := range claims.Items {
		missingAnnotations := argocd.PruneProtection(claim.Labels, claim.Annotations)
		if len(missingAnnotations) == 0 || !isStatefulSetClaim(claim.Name, prefixes) {
			continue
		}
		if err := e.annotateClaim(ctx, tenant, claim.ObjectMeta, missingAnnotations); err != nil {
			return fmt.Errorf("protect PersistentVolumeClaim %s from pruning: %w", claim.Name, err)
		}
	}

	return nil
}

// isStatefulSetClaim reports whether the name of a PVC consists of one of the prefixes and a pod's
// ordinal, as in "repo-data-gitlab-gitaly-0".
func isStatefulSetClaim(name string, prefixes []string) bool {
	for _, prefix := range prefixes {
		ordinal, hasPrefix := strings.CutPrefix(name, prefix)
		if !hasPrefix {
			continue
		}
		if _, err := strconv.ParseUint(ordinal, 10, 32); err == nil {
			return true
		}
	}
	return false
}

// annotateClaim sets annotations on a PVC. It fails if the PVC has changed since it was read.
//
//nolint:wrapcheck // the caller names the PVC in the error
func (e *Engine) annotateClaim(
	ctx context.Context, tenant client.Client, claim metav1.ObjectMeta, annotations map[string]string,
) error {
	patch, err := json.Marshal(map[string]metav1.ObjectMeta{
		"metadata": {Annotations: annotations, ResourceVersion: claim.ResourceVersion},
	})
	if err != nil {
		return err
	}

	target := &corev1.PersistentVolumeClaim{
		Namespace: claim.Namespace, Name: claim.Name,
	}
	return tenant.Patch(ctx, target, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(e.Manager))
}

// prunableClaims returns the name prefixes of the PVCs that the applied StatefulSets create and that
// Argo CD could prune, such as "repo-data-gitlab-gitaly-".
func prunableClaims(changes apply.ChangeSet) []string {
	var prefixes []string
	for _, change := range changes {
		live := change.Live
		if live == nil || live.GetKind() != "StatefulSet" {
			continue
		}

		// The API server has validated the StatefulSet, so these fields have the right types.
		templates, _, _ := unstructured.NestedSlice(live.Object, "spec", "volumeClaimTemplates")
		selector, _, _ := unstructured.NestedStringMap(live.Object, "spec", "selector", "matchLabels")

		for _, entry := range templates {
			content, _ := entry.(map[string]any)
			template := unstructured.Unstructured{Object: content}

			// Kubernetes gives a PVC the labels of both its template and the StatefulSet's selector.
			claimLabels := labels.Merge(template.GetLabels(), selector)
			if len(argocd.PruneProtection(claimLabels, template.GetAnnotations())) > 0 {
				prefixes = append(prefixes, template.GetName()+"-"+live.GetName()+"-")
			}
		}
	}

	return prefixes
}
