package release

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// prunableClaims returns the name prefixes of the claims that the applied StatefulSets create with
// a label that Argo CD tracks.
func prunableClaims(changes apply.ChangeSet) []string {
	var out []string
	for _, c := range changes {
		if c.Live == nil || c.Live.GetKind() != "StatefulSet" {
			continue
		}

		templates, _, _ := unstructured.NestedSlice(c.Live.Object, "spec", "volumeClaimTemplates")
		for _, entry := range templates {
			content, _ := entry.(map[string]any)
			template := unstructured.Unstructured{Object: content}
			labels := map[string]string{}
			selector, _, _ := unstructured.NestedStringMap(c.Live.Object, "spec", "selector", "matchLabels")
			maps.Copy(labels, template.GetLabels())
			maps.Copy(labels, selector) // A claim gets these too.
			if len(argocd.PruneProtection(labels, template.GetAnnotations())) > 0 {
				out = append(out, template.GetName()+"-"+c.Live.GetName()+"-")
			}
		}
	}

	return out
}

// protectClaims keeps Argo CD from pruning those claims. It annotates the claims themselves,
// because their templates are immutable.
func (e *Engine) protectClaims(ctx context.Context, inst Instance) error {
	prefixes := e.Memory.recall(inst.UID()).claims
	if len(prefixes) == 0 {
		return nil
	}

	c, err := e.ClientFor(inst.Owner.Release.Namespace)
	if err != nil {
		return err
	}

	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaimList"))
	if err := c.List(ctx, list, client.InNamespace(inst.Owner.Release.Namespace)); err != nil {
		return fmt.Errorf("list the claims of the StatefulSets: %w", err)
	}

	for _, claim := range list.Items {
		missing := argocd.PruneProtection(claim.Labels, claim.Annotations)
		if len(missing) == 0 || !slices.ContainsFunc(prefixes, func(prefix string) bool {
			ordinal, ours := strings.CutPrefix(claim.Name, prefix)
			_, err := strconv.ParseUint(ordinal, 10, 32)
			return ours && err == nil
		}) {
			continue
		}

		patch, err := json.Marshal(map[string]metav1.ObjectMeta{"metadata": {
			Annotations:     missing,
			ResourceVersion: claim.ResourceVersion,
		}})
		if err == nil {
			live := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{
				Namespace: claim.Namespace,
				Name:      claim.Name,
			}}
			err = c.Patch(ctx, live, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(e.Manager))
		}
		if err != nil {
			return fmt.Errorf("protect PersistentVolumeClaim %s from pruning: %w", claim.Name, err)
		}
	}

	return nil
}
