package build

import (
	"maps"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// CommonMetadata holds the labels and annotations that a Flux Kustomization or HelmRelease adds to all its objects.
type CommonMetadata struct {
	Annotations map[string]string `json:"annotations,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
}

// Empty reports whether there are neither labels nor annotations.
func (m CommonMetadata) Empty() bool {
	return len(m.Labels) == 0 && len(m.Annotations) == 0
}

// WithoutInvalidPairs returns a copy without the labels and annotations that the API server refuses.
// Those are reported once, where they are written, instead of on every object.
func (m CommonMetadata) WithoutInvalidPairs() CommonMetadata {
	valid := CommonMetadata{Annotations: maps.Clone(m.Annotations), Labels: maps.Clone(m.Labels)}
	maps.DeleteFunc(valid.Labels, isInvalidLabel)
	maps.DeleteFunc(valid.Annotations, func(key, _ string) bool { return isInvalidAnnotationKey(key) })
	return valid
}

// isInvalidLabel reports whether the API server refuses a label. A label with a placeholder may be valid.
func isInvalidLabel(key, value string) bool {
	if values.Unknown(key + value) {
		return false
	}
	return len(metavalidation.ValidateLabels(map[string]string{key: value}, nil)) > 0
}

// isInvalidAnnotationKey reports whether the API server refuses a key. A key with a placeholder may be valid.
func isInvalidAnnotationKey(key string) bool {
	if values.Unknown(key) {
		return false
	}
	return len(apivalidation.ValidateAnnotations(map[string]string{key: ""}, nil)) > 0
}

// AddTo returns a copy of an object with the labels and annotations added. They override the object's own values.
// An object without metadata is returned as it is.
func (m CommonMetadata) AddTo(object map[string]any) map[string]any {
	return editMetadata(object, func(metadata map[string]any) {
		mergePairs(metadata, "labels", m.Labels)
		mergePairs(metadata, "annotations", m.Annotations)
	})
}

// editMetadata returns a shallow copy of an object with edited metadata, or the object itself if it has no metadata.
func editMetadata(object map[string]any, edit func(metadata map[string]any)) map[string]any {
	metadata, ok := object["metadata"].(map[string]any)
	if !ok {
		return object
	}

	metadata = maps.Clone(metadata)
	edit(metadata)

	edited := maps.Clone(object)
	edited["metadata"] = metadata
	return edited
}

// mergePairs replaces the map in a field of metadata with a copy that also has the given pairs.
func mergePairs(metadata map[string]any, field string, pairs map[string]string) {
	if len(pairs) == 0 {
		return
	}

	existing, _ := metadata[field].(map[string]any)
	merged := map[string]any{}
	maps.Copy(merged, existing)
	for key, value := range pairs {
		merged[key] = value
	}
	metadata[field] = merged
}

// withMetadata returns an object with the metadata that the Kustomization applies it with, and whether it is a copy.
// Flux adds commonMetadata after substituting variables. If it cannot read the object's labels as strings,
// it starts from an empty map, which dropLabels imitates.
func (k *fluxKustomization) withMetadata(object map[string]any, dropLabels bool) (map[string]any, bool) {
	if dropLabels {
		object = editMetadata(object, func(metadata map[string]any) { delete(metadata, "labels") })
	}

	if k.Spec.CommonMetadata.Empty() {
		return object, dropLabels
	}
	return k.Spec.CommonMetadata.WithoutInvalidPairs().AddTo(object), true
}

// findMistypedLabel returns the smallest key of a label whose value is neither a string nor null,
// such as "version: 1". It returns "" if there is none.
func findMistypedLabel(object map[string]any) string {
	labels, _ := values.At(object, "metadata", "labels").(map[string]any)

	smallest := ""
	for key, value := range labels {
		if _, isString := value.(string); isString || value == nil {
			continue
		}
		if smallest == "" || key < smallest {
			smallest = key
		}
	}
	return smallest
}
