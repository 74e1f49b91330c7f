package hazard

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// Replacement is how to delete an object whose update is refused, so that its applier can create it again.
type Replacement struct {
	// Command is empty if it cannot be replaced without harm to data.
	Command string
	// Effect says what the command does to pods and claims, or why no command is given. It may be empty.
	Effect string
	// ResizesClaims says that the new state asks for another size, which the existing claims do not get by themselves.
	ResizesClaims bool
}

// ReplacementOf returns the command that makes way for the new state of an object, and leaves its data in use.
func ReplacementOf(before, after *unstructured.Unstructured) Replacement {
	remove := "kubectl delete " + KubectlTarget(after)
	switch {
	case is(after, kindStatefulSet):
		return statefulSetReplacement(before, after)
	case DescribeData(before) != "":
		return Replacement{Effect: "replacing it deletes " + DescribeData(before)}
	case is(after, "PersistentVolume") || !apiserver.IsBuiltIn(after.GroupVersionKind()):
		return Replacement{} // What its controller deletes with it is not known.
	case is(after, "Deployment.apps") || is(after, "DaemonSet.apps"):
		return Replacement{Command: remove, Effect: "its pods stop in between"}
	}
	return Replacement{Command: remove}
}

func statefulSetReplacement(before, after *unstructured.Unstructured) Replacement {
	if slices.ContainsFunc(claimTemplates(before), func(name string) bool {
		return !slices.Contains(claimTemplates(after), name)
	}) {
		return Replacement{Effect: "a new StatefulSet would not mount the existing claims"}
	}

	remove := "kubectl delete " + KubectlTarget(after)
	r := Replacement{Command: remove + " --cascade=orphan", Effect: "its pods keep running"}
	// A set with another selector does not adopt the old pods, and cannot create its own under their names.
	if len(Changed(before, after, "spec.selector")) > 0 {
		if DescribeData(before) != "" {
			return Replacement{Effect: "replacing it deletes " + DescribeData(before)}
		}
		r = Replacement{Command: remove, Effect: "its pods stop in between"}
	}

	resized := slices.ContainsFunc(Changed(before, after, "spec.volumeClaimTemplates"), func(f diff.Field) bool {
		return f.Key() == "storage"
	})
	switch {
	case HasVolumes(before) && resized:
		r.Effect += ", and its existing claims keep their size"
		r.ResizesClaims = true
	case HasVolumes(before):
		r.Effect += ", and its existing claims stay as they are"
	}

	return r
}
