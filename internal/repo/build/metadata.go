package build

import (
	"maps"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// CommonMetadata is what a Flux Kustomization or a HelmRelease adds to each of its objects.
type CommonMetadata struct {
	Annotations map[string]string `json:"annotations,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
}

// Empty reports whether it adds nothing.
func (m CommonMetadata) Empty() bool { return len(m.Labels)+len(m.Annotations) == 0 }

// WithoutInvalidPairs leaves out the pairs that an API server refuses, which are reported once where they are
// written and not in every object.
func (m CommonMetadata) WithoutInvalidPairs() CommonMetadata {
	out := CommonMetadata{Annotations: maps.Clone(m.Annotations), Labels: maps.Clone(m.Labels)}
	maps.DeleteFunc(out.Labels, func(key, value string) bool {
		return !values.Unknown(key+value) && len(metavalidation.ValidateLabels(map[string]string{key: value}, nil)) > 0
	})
	maps.DeleteFunc(out.Annotations, func(key, _ string) bool {
		return !values.Unknown(key) && len(apivalidation.ValidateAnnotations(map[string]string{key: ""}, nil)) > 0
	})
	return out
}

// AddTo returns a copy of an object with the labels and annotations, which replace its own of the same keys.
func (m CommonMetadata) AddTo(object map[string]any) map[string]any {
	metadata, ok := object["metadata"].(map[string]any)
	if !ok {
		return object
	}

	object, metadata = maps.Clone(object), maps.Clone(metadata)
	object["metadata"] = metadata
	for field, pairs := range map[string]map[string]string{"labels": m.Labels, "annotations": m.Annotations} {
		if len(pairs) == 0 {
			continue
		}
		merged := map[string]any{}
		written, _ := metadata[field].(map[string]any)
		maps.Copy(merged, written)
		for key, value := range pairs {
			merged[key] = value
		}
		metadata[field] = merged
	}

	return object
}

// mistypedLabel returns the first key of a label whose value is neither a string nor null.
func mistypedLabel(object map[string]any) (first string) {
	labels, _ := values.At(object, "metadata", "labels").(map[string]any)
	for key, value := range labels {
		if _, isText := value.(string); !isText && value != nil && (first == "" || key < first) {
			first = key
		}
	}
	return first
}

// withMetadata returns a copy of an object with the metadata that a Kustomization applies it with,
// unless that is its own. Flux adds commonMetadata after it has replaced variables, and to an empty
// map if it cannot read the labels as strings.
func (k *fluxKustomization) withMetadata(object map[string]any, dropLabels bool) (map[string]any, bool) {
	if dropLabels {
		object = CommonMetadata{}.AddTo(object)
		metadata, _ := object["metadata"].(map[string]any)
		delete(metadata, "labels")
	}
	if k.Spec.CommonMetadata.Empty() {
		return object, dropLabels
	}
	return k.Spec.CommonMetadata.WithoutInvalidPairs().AddTo(object), true
}
