// Package readiness judges whether given objects are rolled out, and names what holds them up.
//
// It reads no cluster. The one idea is that a judgement is a sentence an on-call engineer can act on:
// which workload, how far it is, and the first container that is stuck, with the kubelet's own word for why.
package readiness

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Check reports whether a live Deployment or StatefulSet is rolled out, and if not, how far it is. Every other kind
// counts as ready. The desired number is the live object's (absent means 1; 0 is ready as soon as nothing is left over):
// the controller has seen the newest generation, all replicas are of it, none of the old ones is left, and all are available. Of a
// Deployment that its release has paused, the old pods have to be available. Any other paused Deployment is not rolled out.
func Check(u *unstructured.Unstructured) (ready bool, message string) {
	kind := u.GroupVersionKind().GroupKind()
	if kind.Group != "apps" || (kind.Kind != "Deployment" && kind.Kind != "StatefulSet") {
		return true, ""
	}
	name := kind.Kind + " " + u.GetName()
	desired := number(u, 1, "spec", "replicas")
	total := number(u, 0, "status", "replicas")
	updated := number(u, 0, "status", "updatedReplicas")
	available := number(u, 0, "status", "availableReplicas")
	paused, _, _ := unstructured.NestedBool(u.Object, "spec", "paused")
	strategy, _, _ := unstructured.NestedString(u.Object, "spec", "updateStrategy", "type")
	switch {
	case u.GetDeletionTimestamp() != nil:
		return false, name + " is being deleted"
	case PausedByOthers(u):
		return false, fmt.Sprintf("%s is paused; to resume it, run: kubectl rollout resume -n %s deployment/%s", name, u.GetNamespace(), u.GetName())
	case paused && available < desired:
		return false, fmt.Sprintf("%s is paused and has %d of %d pods available", name, available, desired)
	case paused:
		return true, ""
	case !Observed(u):
		return false, name + " has a new specification that its controller has not seen yet"
	case updated < desired && total > updated && strategy == "OnDelete":
		return false, fmt.Sprintf("%s has %d of %d pods updated; its strategy is OnDelete, so delete its old pods", name, updated, desired)
	case updated < desired:
		return false, fmt.Sprintf("%s has %d of %d pods updated", name, updated, desired)
	case total > updated:
		return false, fmt.Sprintf("%s has %d old pods left to end", name, total-updated)
	case available < desired:
		return false, fmt.Sprintf("%s has %d of %d pods available", name, available, desired)
	}
	return true, ""
}

// TemplateRolledOut reports whether the controller of a Deployment has completed the rollout of its template. That stays so
// while only the number of replicas changes.
func TemplateRolledOut(u *unstructured.Unstructured) bool {
	completed := slices.ContainsFunc(values.MapsAt(u.Object, "status", "conditions"), func(c map[string]any) bool {
		return c["type"] == "Progressing" && c["reason"] == "NewReplicaSetAvailable"
	})
	return completed && !HasOldPods(u) && u.GetDeletionTimestamp() == nil
}

// HasOldPods reports whether a workload may have pods of an earlier template.
func HasOldPods(u *unstructured.Unstructured) bool {
	return !Observed(u) || number(u, 0, "status", "replicas") > number(u, 0, "status", "updatedReplicas")
}

// Observed reports whether the status of a workload is about its current spec.
func Observed(u *unstructured.Unstructured) bool {
	return number(u, 0, "status", "observedGeneration") >= u.GetGeneration()
}

// Replicas is the number of pods that a workload should have.
func Replicas(u *unstructured.Unstructured) int64 { return number(u, 1, "spec", "replicas") }

// Missing is the message for a workload that the cluster does not have; it is not ready.
func Missing(ref object.Ref) string {
	return fmt.Sprintf("%s %s does not exist", ref.GVK.Kind, ref.Name)
}

// Down reports whether a workload that should have pods has none available.
func Down(u *unstructured.Unstructured) bool {
	return number(u, 1, "spec", "replicas") > 0 && number(u, 0, "status", "availableReplicas") == 0
}

// Explain adds a cause to a message, when there is one.
func Explain(message, cause string) string {
	if cause == "" {
		return message
	}
	return message + ": " + cause
}

// number reads an integer field; an absent one, or one of another type, is otherwise.
func number(u *unstructured.Unstructured, otherwise int64, path ...string) int64 {
	n, found, err := unstructured.NestedInt64(u.Object, path...)
	if err != nil || !found {
		return otherwise
	}
	return n
}
