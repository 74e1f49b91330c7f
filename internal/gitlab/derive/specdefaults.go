package derive

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// WithDefaults returns a copy of a new resource with the defaults that the webhook stores.
//
// A default is left out if its parent is absent, since adding the parent would turn a feature on. It is also left out
// if the chart values may override it, since the resource would then show something that does not run.
func WithDefaults(resource *unstructured.Unstructured) *unstructured.Unstructured {
	defaulted := resource.DeepCopy()
	for _, d := range specDefaults(resource.GroupVersionKind()) {
		parent, key := d.locate(defaulted)
		_, isPresent := parent[key]
		if parent == nil || isPresent || d.mayBeOverridden(resource) {
			continue
		}
		parent[key] = d.value
	}
	return defaulted
}

// AsWritten returns a copy of a resource without the defaults that only the webhook wrote. It returns nil for nil.
func AsWritten(resource *unstructured.Unstructured) *unstructured.Unstructured {
	if resource == nil {
		return nil
	}

	written := resource.DeepCopy()
	owned := ownedFieldsOf(resource)

	for _, d := range specDefaults(resource.GroupVersionKind()) {
		if parent, key := d.locate(written); parent[key] == d.value && owned.isUnowned(d.field) {
			delete(parent, key)
		}
	}
	return written
}

// WithoutDefaults returns a copy of a resource without the fields that have their default value, even if written.
func WithoutDefaults(resource *unstructured.Unstructured) *unstructured.Unstructured {
	bare := resource.DeepCopy()
	for _, d := range specDefaults(resource.GroupVersionKind()) {
		if parent, key := d.locate(bare); parent[key] == d.value {
			delete(parent, key)
		}
	}
	return bare
}

// StaleDefault is a stored default that a resource still shows, although a chart value has replaced it.
type StaleDefault struct {
	// Field is the path of the default, such as spec.edition.
	Field string
	// Value is the default.
	Value any
	// ReplacedBy is the path of the value in spec.chart.values.
	ReplacedBy values.Path
}

// StaleDefaults returns the defaults that only the webhook wrote, and that spec.chart.values contradicts.
func StaleDefaults(resource *unstructured.Unstructured) []StaleDefault {
	inline, _ := values.At(resource.Object, "spec", "chart", "values").(map[string]any)
	owned := ownedFieldsOf(resource)

	var stale []StaleDefault
	for _, d := range specDefaults(resource.GroupVersionKind()) {
		parent, key := d.locate(resource)
		isStored := parent[key] == d.value && owned.isUnowned(d.field)
		// The kind of an issuer chooses among several annotations, so there is no one value to compare it with.
		if !isStored || len(d.overriddenBy) != 1 {
			continue
		}

		path := d.overriddenBy[0]
		if value := values.At(inline, path...); value != nil && fmt.Sprint(value) != fmt.Sprint(d.value) {
			stale = append(stale, StaleDefault{Field: d.field, Value: d.value, ReplacedBy: path})
		}
	}
	return stale
}

// locate returns the map of the resource that holds the field, and the field's key. The map is nil if it is absent.
func (d specDefault) locate(resource *unstructured.Unstructured) (parent map[string]any, key string) {
	keys := strings.Split(d.field, ".")
	last := len(keys) - 1

	parent, _ = values.At(resource.Object, keys[:last]...).(map[string]any)
	return parent, keys[last]
}

// mayBeOverridden reports whether the resource's chart values replace the field. Any valuesFrom may come to do so.
func (d specDefault) mayBeOverridden(resource *unstructured.Unstructured) bool {
	references, _ := values.At(resource.Object, "spec", "chart", "valuesFrom").([]any)
	inline, _ := values.At(resource.Object, "spec", "chart", "values").(map[string]any)

	return slices.ContainsFunc(d.overriddenBy, func(path values.Path) bool {
		return len(references) > 0 || replaces(inline, path)
	})
}

// replaces reports whether the tree sets the value at the path, or has something other than a map above it.
func replaces(tree map[string]any, path values.Path) bool {
	for _, key := range path {
		value, isSet := tree[key]
		if !isSet {
			return false
		}

		var isMap bool
		if tree, isMap = value.(map[string]any); !isMap {
			return true
		}
	}
	return true
}

// ownedFields holds the fields of a spec that some client has written, according to metadata.managedFields.
// The API server records those before it calls a mutating webhook, so a stored default has no owner.
type ownedFields struct{ spec *fieldpath.Set }

func ownedFieldsOf(resource metav1.Object) ownedFields {
	spec := fieldpath.NewSet()
	for _, entry := range resource.GetManagedFields() {
		if entry.Subresource == "" {
			spec = spec.Union(object.FieldsOf(entry).WithPrefix(fieldpath.FieldNameElement("spec")))
		}
	}
	return ownedFields{spec}
}

// isUnowned reports whether a field such as spec.edition is known to have no owner.
// A file records no owners, so all its fields count as written.
func (o ownedFields) isUnowned(field string) bool {
	var path fieldpath.Path
	for key := range strings.SplitSeq(strings.TrimPrefix(field, "spec."), ".") {
		path = append(path, fieldpath.FieldNameElement(key))
	}
	return !o.spec.Empty() && !o.spec.Has(path)
}
