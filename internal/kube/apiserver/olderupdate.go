package apiserver

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// The minor versions of Kubernetes in which fields became mutable.
const (
	revisionHistoryLimitMutableSince  = 33
	suspendedJobResourcesMutableSince = 36
)

// ValidateOlderUpdate reports changes to fields that are still immutable in Kubernetes 1.minor. It complements
// ValidateUpdate, which runs the code of a newer Kubernetes and therefore accepts these changes.
func ValidateOlderUpdate(old, updated *unstructured.Unstructured, minor int) field.ErrorList {
	// Malformed fields are reported by Validate.
	before, _ := decode(old)
	after, _ := decode(updated)

	switch before := before.(type) {
	case *appsv1.StatefulSet:
		if after, ok := after.(*appsv1.StatefulSet); ok {
			return validateRevisionHistoryLimit(before, after, minor)
		}
	case *batchv1.Job:
		if after, ok := after.(*batchv1.Job); ok {
			return validateSuspendedJobResources(before, after, minor)
		}
	}
	return nil
}

func validateRevisionHistoryLimit(before, after *appsv1.StatefulSet, minor int) field.ErrorList {
	if minor >= revisionHistoryLimitMutableSince {
		return nil
	}
	if equality.Semantic.DeepEqual(before.Spec.RevisionHistoryLimit, after.Spec.RevisionHistoryLimit) {
		return nil
	}

	path := field.NewPath("spec", "revisionHistoryLimit")
	return field.ErrorList{immutableFieldError(path, revisionHistoryLimitMutableSince)}
}

// validateSuspendedJobResources reports changed container resources in a suspended Job.
// ValidateUpdate already refuses this change for a Job that is not suspended.
func validateSuspendedJobResources(before, after *batchv1.Job, minor int) field.ErrorList {
	isSuspended := before.Spec.Suspend != nil && *before.Spec.Suspend
	if !isSuspended || minor >= suspendedJobResourcesMutableSince {
		return nil
	}

	oldContainers := before.Spec.Template.Spec.Containers
	newContainers := after.Spec.Template.Spec.Containers

	var errs field.ErrorList
	for i := range min(len(oldContainers), len(newContainers)) {
		if !equality.Semantic.DeepEqual(oldContainers[i].Resources, newContainers[i].Resources) {
			path := field.NewPath("spec", "template", "spec", "containers").Index(i).Child("resources")
			errs = append(errs, immutableFieldError(path, suspendedJobResourcesMutableSince))
		}
	}
	return errs
}

func immutableFieldError(path *field.Path, mutableSince int) *field.Error {
	return field.Forbidden(path, fmt.Sprintf("field is immutable before Kubernetes 1.%d", mutableSince))
}
