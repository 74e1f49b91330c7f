package helm

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The annotations of a hook.
const (
	AnnotationHook             = "helm.sh/hook"
	AnnotationHookWeight       = "helm.sh/hook-weight"
	AnnotationHookDeletePolicy = "helm.sh/hook-delete-policy"
)

// IsHook reports whether an object has the hook annotation. Helm then keeps it out of the release, even if the
// annotation names no valid event.
func IsHook(obj *unstructured.Unstructured) bool {
	annotations, _ := values.At(obj.Object, "metadata", "annotations").(map[string]any)
	_, annotated := annotations[AnnotationHook]
	return annotated
}

// HookEvents returns the events that a hook names, in lower case.
func HookEvents(obj *unstructured.Unstructured) deploy.List {
	return deploy.ParseList(strings.ToLower(deploy.Annotation(obj, AnnotationHook)))
}

// Weight returns the weight that orders a hook. A weight that is missing or not an integer counts as 0.
func Weight(obj *unstructured.Unstructured) int {
	// A chart may write the weight without quotes, so it need not be a string.
	annotation := values.At(obj.Object, "metadata", "annotations", AnnotationHookWeight)

	weight, err := strconv.Atoi(fmt.Sprint(annotation))
	if err != nil {
		return 0
	}
	return weight
}

// DeletePolicies returns the delete policies of a hook in lower case, or Helm's default.
func DeletePolicies(obj *unstructured.Unstructured) deploy.List {
	annotation := deploy.Annotation(obj, AnnotationHookDeletePolicy)
	policies := deploy.ParseList(strings.ToLower(annotation))
	if len(policies) == 0 {
		return deploy.List{"before-hook-creation"}
	}
	return policies
}

// HookOf returns when Helm runs and deletes a hook. skipped lists the events whose hooks are disabled.
func HookOf(obj *unstructured.Unstructured, skipped []string) deploy.HookRun {
	events := HookEvents(obj)
	if len(events) == 0 {
		return deploy.HookRun{}
	}

	events = slices.DeleteFunc(events, func(event string) bool { return slices.Contains(skipped, event) })
	hook := deploy.HookRun{
		Annotation: AnnotationHook,
		OnInstall:  events.Has("pre-install", "post-install"),
		OnUpdate:   events.Has("pre-upgrade", "post-upgrade"),
	}
	if deploy.KindOf(obj) == deploy.KindCRD {
		return hook // Helm ignores the delete policy of a CRD.
	}

	policies := DeletePolicies(obj)
	hook.DeletedBefore = policies.Has("before-hook-creation")
	hook.DeletedAfter = policies.Has("hook-succeeded")
	return hook
}
