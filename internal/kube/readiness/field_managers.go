package readiness

import (
	"encoding/json"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The operator may pause a workload or scale it to zero as part of the release that it applies, but so may a person
// or another tool. The functions in this file tell these cases apart by metadata.managedFields.

// Paused reports whether a Deployment is paused, so that its pods keep their earlier template.
func Paused(deployment *unstructured.Unstructured) bool {
	return values.At(deployment.Object, "spec", "paused") == true
}

// PausedByOthers reports whether a Deployment is paused, for example by "kubectl rollout pause".
// It is false if the release is the only field manager of spec.paused.
func PausedByOthers(deployment *unstructured.Unstructured) bool {
	if !Paused(deployment) {
		return false
	}

	byRelease, byOthers := specFieldManagers(deployment.GetManagedFields(), "paused")
	return byOthers || !byRelease
}

// ScaledToZeroByOthers reports whether a workload has zero replicas although its release does not set that number.
func ScaledToZeroByOthers(workload *unstructured.Unstructured) bool {
	if Replicas(workload) > 0 {
		return false
	}

	// A backup tool that restores the workload manages the release label too, but does not use server-side apply.
	applyEntries := slices.DeleteFunc(workload.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Operation != metav1.ManagedFieldsOperationApply
	})

	byRelease, _ := specFieldManagers(applyEntries, "replicas")
	return !byRelease
}

// managedFieldSet holds the labels and spec fields of one managedFields entry.
// Each key has the prefix "f:", as in {"f:spec":{"f:paused":{}}}.
type managedFieldSet struct {
	Metadata struct {
		Labels map[string]json.RawMessage `json:"f:labels"`
	} `json:"f:metadata"`
	Spec map[string]json.RawMessage `json:"f:spec"`
}

// specFieldManagers reports whether a field of the spec is managed by the release, by other managers, or by both.
// A field manager belongs to the release if it also manages the release label.
func specFieldManagers(entries []metav1.ManagedFieldsEntry, field string) (byRelease, byOthers bool) {
	for _, entry := range entries {
		if entry.FieldsV1 == nil {
			continue
		}

		var managed managedFieldSet
		if err := json.Unmarshal(entry.FieldsV1.GetRawBytes(), &managed); err != nil {
			continue // An unreadable entry says nothing about the field.
		}
		if managed.Spec["f:"+field] == nil {
			continue
		}

		if managed.Metadata.Labels["f:"+object.LabelReleaseName] != nil {
			byRelease = true
		} else {
			byOthers = true
		}
	}

	return byRelease, byOthers
}
