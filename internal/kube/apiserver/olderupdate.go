package apiserver

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// ValidateOlderUpdate returns the errors of an update that an older minor version has and ValidateUpdate does not.
func ValidateOlderUpdate(old, updated *unstructured.Unstructured, minor int) field.ErrorList {
	var errs field.ErrorList
	immutable := func(until int, at *field.Path, before, after any) {
		if minor < until && !equality.Semantic.DeepEqual(before, after) {
			errs = append(errs, field.Forbidden(at, fmt.Sprintf("field is immutable before Kubernetes 1.%d", until)))
		}
	}
	before, _ := decode(old)
	after, _ := decode(updated)
	switch before := before.(type) {
	case *appsv1.StatefulSet:
		if after, ok := after.(*appsv1.StatefulSet); ok {
			immutable(
				33,
				field.NewPath("spec", "revisionHistoryLimit"),
				before.Spec.RevisionHistoryLimit,
				after.Spec.RevisionHistoryLimit,
			)
		}
	case *batchv1.Job:
		after, ok := after.(*batchv1.Job)
		if !ok || before.Spec.Suspend == nil || !*before.Spec.Suspend {
			break
		}
		was := before.Spec.Template.Spec.Containers
		is := after.Spec.Template.Spec.Containers
		for i := range min(len(was), len(is)) {
			immutable(
				36,
				field.NewPath("spec", "template", "spec", "containers").Index(i).Child("resources"),
				was[i].Resources,
				is[i].Resources,
			)
		}
	}

	return errs
}
