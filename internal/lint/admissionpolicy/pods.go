package admissionpolicy

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// podFromTemplate returns a pod like those that the controller of a workload creates, and the path of its template.
// A policy that covers only pods lets a Deployment pass and then refuses its pods, so they need their own review.
// The pod is nil for an object without a pod template.
func podFromTemplate(workload *unstructured.Unstructured) (*unstructured.Unstructured, values.Path) {
	template, found := references.PodOf(workload)
	if !found || len(template.Path) == 0 { // The path is empty if the object is itself a Pod.
		return nil, nil
	}

	templateContent := values.At(workload.Object, template.Path...)
	templateMetadata, _ := values.At(templateContent, "metadata").(map[string]any)

	// The workload is shared with other checks, so its metadata must be copied.
	metadata := map[string]any{}
	maps.Copy(metadata, templateMetadata)
	metadata["name"] = workload.GetName() + "-0"
	metadata["generateName"] = workload.GetName() + "-"
	metadata["namespace"] = workload.GetNamespace()
	metadata["ownerReferences"] = []any{map[string]any{
		"apiVersion": workload.GetAPIVersion(),
		"kind":       podOwnerKind(workload.GetKind()),
		"name":       workload.GetName(),
		"controller": true,
	}}

	pod := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1",
		"kind":       "Pod",
		"metadata":   metadata,
		"spec":       template.Spec,
	}}
	return pod, template.Path
}

// podOwnerKind returns the kind that directly owns the pods of a workload.
func podOwnerKind(workloadKind string) string {
	switch workloadKind {
	case "Deployment":
		return "ReplicaSet"
	case "CronJob":
		return "Job"
	default:
		return workloadKind
	}
}
