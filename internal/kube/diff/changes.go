package diff

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// The values of Change.Change, which say how a chart upgrade affects an object.
const (
	Added   = "added"
	Changed = "changed"
	Removed = "removed"
	// Kept means that the chart no longer renders the object, but the object stays in the cluster.
	Kept = "kept"
)

// Change summarizes how a chart upgrade affects one object, in the form that --output json prints.
// It names the changed fields but holds none of their values, which may be secret.
type Change struct {
	// Change is Added, Changed, Removed or Kept.
	Change     string `json:"change"`
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Name       string `json:"name"`
	// ByAdministrator marks RBAC objects and CRDs, which the operator does not apply.
	ByAdministrator bool `json:"byAdministrator,omitempty"`
	// Fields lists the fields that differ in the notation of jq, such as "spec.containers[].image".
	Fields []string `json:"fields,omitempty"`
}

// Objects compares two renders of a chart, and returns a Change for each object that differs.
// An object that is no longer rendered counts as Kept if isKept returns true for it, and otherwise as Removed.
func Objects(before, after []*unstructured.Unstructured, isKept func(*unstructured.Unstructured) bool) []Change {
	var changes []Change
	for _, obj := range after {
		old := findSameObject(before, obj)
		if old == nil {
			changes = append(changes, newChange(Added, obj, nil))
			continue
		}
		if fields := changedFields(old, obj); len(fields) > 0 {
			changes = append(changes, newChange(Changed, obj, fields))
		}
	}

	for _, old := range before {
		if findSameObject(after, old) != nil {
			continue
		}
		if isKept(old) {
			changes = append(changes, newChange(Kept, old, nil))
		} else {
			changes = append(changes, newChange(Removed, old, nil))
		}
	}

	return changes
}

// IsMetadata reports whether an item of Change.Fields stands for labels or annotations.
// In an upgrade, these mostly change only because they name the version.
func IsMetadata(field string) bool {
	return strings.HasSuffix(field, "metadata.labels") || strings.HasSuffix(field, "metadata.annotations")
}

func newChange(changeType string, obj *unstructured.Unstructured, fields []string) Change {
	return Change{
		Change:     changeType,
		APIVersion: obj.GetAPIVersion(),
		Kind:       obj.GetKind(),
		Name:       obj.GetName(),
		Fields:     fields,
	}
}

// findSameObject returns the candidate that stands for the same object in the cluster as obj, or nil.
func findSameObject(
	candidates []*unstructured.Unstructured,
	obj *unstructured.Unstructured,
) *unstructured.Unstructured {
	ref := object.RefOf(obj)
	for _, candidate := range candidates {
		if object.RefOf(candidate).Same(ref) {
			return candidate
		}
	}
	return nil
}

// changedFields returns the sorted list for Change.Fields.
func changedFields(before, after *unstructured.Unstructured) []string {
	changed := map[string]bool{}
	for _, field := range Fields(before.Object, after.Object) {
		// Charts generate the values of a Secret again in each render, so only added and removed keys count.
		if field.Reordered || isChangedSecretValue(after, field) {
			continue
		}
		changed[collapseMetadata(field.Shape)] = true
	}
	return slices.Sorted(maps.Keys(changed))
}

func isChangedSecretValue(obj *unstructured.Unstructured, field Field) bool {
	if field.Before == nil || field.After == nil || obj.GetKind() != "Secret" {
		return false
	}
	return field.Path[0] == "data" || field.Path[0] == "stringData"
}

// collapseMetadata drops the key of a label or annotation: "metadata.labels.chart" becomes "metadata.labels".
func collapseMetadata(field string) string {
	for _, section := range []string{"metadata.labels", "metadata.annotations"} {
		if prefix, _, found := strings.Cut(field, section); found {
			field = prefix + section
		}
	}
	return field
}
