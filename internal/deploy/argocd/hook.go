package argocd

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The annotations of a hook.
const (
	AnnotationHook             = "argocd.argoproj.io/hook"
	AnnotationHookDeletePolicy = "argocd.argoproj.io/hook-delete-policy"
)

// RoleOf returns whether Argo CD treats an object as a regular object, runs it as a hook, or skips it.
// Helm's hook annotation counts too, even on a plain manifest, except with the value crd-install.
func RoleOf(obj *unstructured.Unstructured) deploy.Role {
	switch {
	case slices.Equal(annotatedPhases(obj), deploy.List{"Skip"}):
		return deploy.Ignored
	case values.At(obj.Object, "metadata", "annotations", AnnotationHook) != nil:
		return deploy.Hook
	case helm.IsHook(obj) && deploy.Annotation(obj, helm.AnnotationHook) != "crd-install":
		return deploy.Hook
	}
	return deploy.Regular
}

// annotatedPhases returns the valid phases in Argo CD's own hook annotation.
func annotatedPhases(obj *unstructured.Unstructured) deploy.List {
	validPhases := deploy.List{"PreSync", "Sync", "PostSync", "SyncFail", "Skip"}
	phases := deploy.ParseList(deploy.Annotation(obj, AnnotationHook))
	return slices.DeleteFunc(phases, func(phase string) bool { return !validPhases.Has(phase) })
}

// phasesOf returns the phases in which a sync applies an object. Argo CD does not tell an installation from an
// upgrade, so Helm's hooks for either run in every sync.
func phasesOf(obj *unstructured.Unstructured) deploy.List {
	if RoleOf(obj) == deploy.Regular {
		return deploy.List{"Sync"}
	}

	phases := annotatedPhases(obj)
	if len(phases) > 0 {
		return phases
	}

	events := deploy.ParseList(deploy.Annotation(obj, helm.AnnotationHook))
	if events.Has("pre-install", "pre-upgrade") {
		phases = append(phases, "PreSync")
	}
	if events.Has("post-install", "post-upgrade") {
		phases = append(phases, "PostSync")
	}

	return phases
}

// HookOf returns when Argo CD runs and deletes a hook. A skipped object counts as a hook that never runs.
func HookOf(obj *unstructured.Unstructured) deploy.HookRun {
	if RoleOf(obj) == deploy.Regular {
		return deploy.HookRun{}
	}

	annotation := AnnotationHook
	if len(annotatedPhases(obj)) == 0 && helm.IsHook(obj) {
		annotation = helm.AnnotationHook
	}
	runsInEverySync := phasesOf(obj).Has(syncPhases()...)

	// Argo CD reads the delete policies of both tools. Without a policy, it deletes the hook before the next run.
	policies := slices.Concat(
		deploy.ParseList(deploy.Annotation(obj, AnnotationHookDeletePolicy)),
		deploy.ParseList(deploy.Annotation(obj, helm.AnnotationHookDeletePolicy)),
	)
	deletedOnSuccess := policies.Has("HookSucceeded", "hook-succeeded")
	hasOtherPolicy := deletedOnSuccess || policies.Has("HookFailed", "hook-failed")

	return deploy.HookRun{
		Annotation:    annotation,
		OnInstall:     runsInEverySync,
		OnUpdate:      runsInEverySync,
		DeletedBefore: policies.Has("BeforeHookCreation", "before-hook-creation") || !hasOtherPolicy,
		DeletedAfter:  deletedOnSuccess,
	}
}
