package hazard

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// Replacement is the advice for an object whose update the API server refuses: how to delete the object, so that
// Flux, Argo CD or Helm can create it again in its new state.
type Replacement struct {
	// Command is the kubectl command that deletes the object. It is empty if a deletion could harm data.
	Command string
	// Effect says how the command affects pods and claims, or why there is no command. It may be empty.
	Effect string
	// ResizesClaims is true if a StatefulSet requests another size, which its existing claims do not get by themselves.
	ResizesClaims bool
}

// ReplacementOf returns the way to replace an object that keeps its data in use, if there is such a way.
func ReplacementOf(before, after *unstructured.Unstructured) Replacement {
	if isKind(after, kindStatefulSet) {
		return statefulSetReplacement(before, after)
	}
	if lostData := DescribeData(before); lostData != "" {
		return Replacement{Effect: "replacing it deletes " + lostData}
	}

	// A controller may delete data together with a volume or a custom resource, so no command is known to be safe.
	if isKind(after, "PersistentVolume") || !apiserver.IsBuiltIn(after.GroupVersionKind()) {
		return Replacement{}
	}

	replacement := Replacement{Command: deleteCommand(after)}
	if isKind(after, "Deployment.apps") || isKind(after, "DaemonSet.apps") {
		replacement.Effect = "its pods stop in between"
	}
	return replacement
}

// statefulSetReplacement prefers to orphan the pods, so that the new StatefulSet adopts them while they run.
func statefulSetReplacement(before, after *unstructured.Unstructured) Replacement {
	if removesClaimTemplate(before, after) {
		return Replacement{Effect: "a new StatefulSet would not mount the existing claims"}
	}

	// With another selector, the new StatefulSet neither adopts the old pods nor can create pods with their names.
	canAdoptPods := len(ChangesAfterDefaulting(before, after, "spec.selector")) == 0
	lostData := DescribeData(before)

	var replacement Replacement
	switch {
	case canAdoptPods:
		replacement = Replacement{Command: deleteCommand(after) + " --cascade=orphan", Effect: "its pods keep running"}
	case lostData != "":
		return Replacement{Effect: "replacing it deletes " + lostData}
	default:
		replacement = Replacement{Command: deleteCommand(after), Effect: "its pods stop in between"}
	}
	if !HasClaimTemplates(before) {
		return replacement
	}

	templateChanges := ChangesAfterDefaulting(before, after, "spec.volumeClaimTemplates")
	if changesStorageSize(templateChanges) {
		replacement.Effect += ", and its existing claims keep their size"
		replacement.ResizesClaims = true
	} else {
		replacement.Effect += ", and its existing claims stay as they are"
	}
	return replacement
}

// removesClaimTemplate reports whether an update removes or renames a volume claim template.
func removesClaimTemplate(before, after *unstructured.Unstructured) bool {
	newNames := claimTemplateNames(after)
	for _, name := range claimTemplateNames(before) {
		if !slices.Contains(newNames, name) {
			return true
		}
	}
	return false
}

func changesStorageSize(changes []diff.Field) bool {
	return slices.ContainsFunc(changes, func(field diff.Field) bool { return field.Key() == "storage" })
}

func deleteCommand(obj *unstructured.Unstructured) string {
	return "kubectl delete " + KubectlTarget(obj)
}
