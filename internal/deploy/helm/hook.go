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

// IsHook reports whether Helm keeps an object out of the release because of its hook annotation,
// whatever events that names.
func IsHook(u *unstructured.Unstructured) bool {
	annotations, _ := values.At(u.Object, "metadata", "annotations").(map[string]any)
	_, annotated := annotations[AnnotationHook]
	return annotated
}

// HookEvents returns the events that a hook names, in lower case.
func HookEvents(u *unstructured.Unstructured) deploy.List {
	return deploy.ParseList(strings.ToLower(deploy.Annotation(u, AnnotationHook)))
}

// Weight returns the weight of a hook. A chart may write it without quotes, and one that is no
// whole number counts as 0.
func Weight(u *unstructured.Unstructured) int {
	weight, err := strconv.Atoi(fmt.Sprint(values.At(u.Object, "metadata", "annotations", AnnotationHookWeight)))
	if err != nil {
		return 0
	}
	return weight
}

// DeletePolicies returns the delete policies of a hook in lower case, or Helm's default.
func DeletePolicies(u *unstructured.Unstructured) deploy.List {
	if policies := deploy.ParseList(strings.ToLower(deploy.Annotation(u, AnnotationHookDeletePolicy))); len(policies) > 0 {
		return policies
	}
	return deploy.List{"before-hook-creation"}
}

// HookOf reads an object as Helm does, which never deletes a CRD that is a hook. Skipped are the
// events whose hooks are disabled.
func HookOf(u *unstructured.Unstructured, skipped []string) deploy.HookRun {
	events := HookEvents(u)
	if len(events) == 0 {
		return deploy.HookRun{}
	}

	events = slices.DeleteFunc(events, func(event string) bool { return slices.Contains(skipped, event) })
	h := deploy.HookRun{
		Annotation: AnnotationHook,
		OnInstall:  events.Has("pre-install", "post-install"),
		OnUpdate:   events.Has("pre-upgrade", "post-upgrade"),
	}
	if policies := DeletePolicies(u); deploy.KindOf(u) != deploy.KindCRD {
		h.DeletedBefore, h.DeletedAfter = policies.Has("before-hook-creation"), policies.Has("hook-succeeded")
	}

	return h
}
