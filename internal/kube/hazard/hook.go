package hazard

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The annotations of hooks.
const (
	AnnotationHelmHook = "helm.sh/hook"
	AnnotationArgoHook = "argocd.argoproj.io/hook"

	helmDeletePolicy = "helm.sh/hook-delete-policy"
	argoDeletePolicy = "argocd.argoproj.io/hook-delete-policy"
)

// Hook says when an object that is a hook is created and deleted.
type Hook struct {
	// Annotation is the one that makes it a hook. It is empty for any other object.
	Annotation string
	// OnInstall and OnUpdate say that it runs in the first release or sync, and in each later one.
	OnInstall, OnUpdate bool
	// DeletedBefore says that the previous object is deleted before the hook runs, and DeletedAfter that it is deleted once it succeeds.
	DeletedBefore, DeletedAfter bool
}

// Stays reports whether the object exists between two releases or syncs.
func (h Hook) Stays() bool { return (h.OnInstall || h.OnUpdate) && !h.DeletedAfter }

// DeletedOnUpdate reports whether each upgrade or sync deletes the object that the previous one left.
func (h Hook) DeletedOnUpdate() bool { return h.OnUpdate && (h.DeletedBefore || h.DeletedAfter) }

// HelmHook reads an object as Helm does, which never deletes a CRD that is a hook. Skipped are the events whose hooks are disabled.
func HelmHook(u *unstructured.Unstructured, skipped []string) Hook {
	lowered := func(key string) []string {
		return strings.Fields(strings.ToLower(strings.Join(annotationList(u, key), " ")))
	}
	events, policies := lowered(AnnotationHelmHook), lowered(helmDeletePolicy)
	if len(events) == 0 {
		return Hook{}
	}
	events = slices.DeleteFunc(events, func(event string) bool { return slices.Contains(skipped, event) })
	h := Hook{
		Annotation: AnnotationHelmHook,
		OnInstall:  containsAny(events, "pre-install", "post-install"), OnUpdate: containsAny(events, "pre-upgrade", "post-upgrade"),
	}
	if !is(u, kindCRD) {
		h.DeletedBefore = len(policies) == 0 || slices.Contains(policies, "before-hook-creation")
		h.DeletedAfter = slices.Contains(policies, "hook-succeeded")
	}
	return h
}

// ArgoHook reads an object as Argo CD does, for which Helm's install and upgrade hooks run in every sync.
func ArgoHook(u *unstructured.Unstructured) Hook {
	phases, events := annotationList(u, AnnotationArgoHook), annotationList(u, AnnotationHelmHook)
	var h Hook
	switch {
	case containsAny(phases, "PreSync", "Sync", "PostSync", "SyncFail", "Skip"):
		h.Annotation, h.OnUpdate = AnnotationArgoHook, containsAny(phases, "PreSync", "Sync", "PostSync")
	case len(events) > 0 && !slices.Equal(events, []string{"crd-install"}):
		h.Annotation, h.OnUpdate = AnnotationHelmHook, containsAny(events, "pre-install", "pre-upgrade", "post-install", "post-upgrade")
	case values.At(u.Object, "metadata", "annotations", AnnotationArgoHook) != nil:
		h.Annotation = AnnotationArgoHook
	default:
		return h
	}
	policies := slices.Concat(annotationList(u, argoDeletePolicy), annotationList(u, helmDeletePolicy))
	h.OnInstall, h.DeletedAfter = h.OnUpdate, containsAny(policies, "HookSucceeded", "hook-succeeded")
	onFailure := containsAny(policies, "HookFailed", "hook-failed")
	h.DeletedBefore = containsAny(policies, "BeforeHookCreation", "before-hook-creation") || !h.DeletedAfter && !onFailure
	return h
}

func containsAny(list []string, wanted ...string) bool {
	return slices.ContainsFunc(list, func(entry string) bool { return slices.Contains(wanted, entry) })
}
