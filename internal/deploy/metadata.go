package deploy

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Annotation returns one annotation of an object, which may be nil. Unlike GetAnnotations, it
// copies nothing, and another annotation of the wrong type does not hide it.
func Annotation(u *unstructured.Unstructured, key string) string {
	if u == nil {
		return ""
	}
	return values.StringAt(u.Object, "metadata", "annotations", key)
}

// List is the comma-separated entries of an annotation.
type List []string

// ParseList splits a text at its commas, and drops blanks and empty entries.
func ParseList(text string) List {
	var out List
	for entry := range strings.SplitSeq(text, ",") {
		entry = strings.TrimSpace(entry)
		if entry != "" {
			out = append(out, entry)
		}
	}
	return out
}

// Has reports whether the list has any of some entries.
func (l List) Has(wanted ...string) bool {
	return slices.ContainsFunc(l, func(entry string) bool { return slices.Contains(wanted, entry) })
}

// NewNamespace returns a Namespace with some metadata.
func NewNamespace(metadata map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1",
		"kind":       "Namespace",
		"metadata":   metadata,
	}}
}
