package readiness

import (
	"encoding/json"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// PausedByOthers reports whether a Deployment is paused, and not by its release alone.
func PausedByOthers(u *unstructured.Unstructured) bool {
	paused, _, _ := unstructured.NestedBool(u.Object, "spec", "paused")
	if !paused {
		return false
	}
	byRelease, byOthers := writersOf(u.GetManagedFields(), "paused")
	return byOthers || !byRelease
}

// ScaledToZeroByOthers reports whether a workload has zero replicas although its release does not set that number.
func ScaledToZeroByOthers(u *unstructured.Unstructured) bool {
	if number(u, 1, "spec", "replicas") > 0 {
		return false
	}
	// A backup tool manages the label too, but only the release applies.
	applied := slices.DeleteFunc(u.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Operation != metav1.ManagedFieldsOperationApply
	})
	byRelease, _ := writersOf(applied, "replicas")
	return !byRelease
}

// writersOf says who manages a field of the spec. The release's field manager is the one that also
// manages the release label.
func writersOf(entries []metav1.ManagedFieldsEntry, field string) (byRelease, byOthers bool) {
	for _, entry := range entries {
		var fields struct {
			Metadata struct {
				Labels map[string]json.RawMessage `json:"f:labels"`
			} `json:"f:metadata"`
			Spec map[string]json.RawMessage `json:"f:spec"`
		}
		if entry.FieldsV1 == nil || json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) != nil {
			continue
		}

		switch {
		case fields.Spec["f:"+field] == nil:
		case fields.Metadata.Labels["f:"+object.LabelReleaseName] != nil:
			byRelease = true
		default:
			byOthers = true
		}
	}

	return byRelease, byOthers
}
