package deploy

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Annotation returns the value of one annotation, or "" for a nil object. Unlike GetAnnotations, it copies nothing,
// and it still works if another annotation has the wrong type.
func Annotation(obj *unstructured.Unstructured, key string) string {
	if obj == nil {
		return ""
	}
	return values.StringAt(obj.Object, "metadata", "annotations", key)
}

// List holds the entries of a comma-separated annotation, such as "Prune=false,Delete=false".
type List []string

// ParseList splits a text at its commas. It trims each entry, and drops empty entries.
func ParseList(text string) List {
	var entries List
	for entry := range strings.SplitSeq(text, ",") {
		entry = strings.TrimSpace(entry)
		if entry != "" {
			entries = append(entries, entry)
		}
	}
	return entries
}

// Has reports whether the list contains at least one of the wanted entries.
func (l List) Has(wanted ...string) bool {
	return slices.ContainsFunc(l, func(entry string) bool { return slices.Contains(wanted, entry) })
}

// NewNamespace returns a Namespace with the given metadata.
func NewNamespace(metadata map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1",
		"kind":       "Namespace",
		"metadata":   metadata,
	}}
}
