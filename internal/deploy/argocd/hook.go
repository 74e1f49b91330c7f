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

// RoleOf returns what Argo CD takes an object for. It reads Helm's annotation on a plain manifest
// too, except for crd-install.
func RoleOf(u *unstructured.Unstructured) deploy.Role {
	switch {
	case slices.Equal(ownPhases(u), deploy.List{"Skip"}):
		return deploy.Ignored
	case values.At(u.Object, "metadata", "annotations", AnnotationHook) != nil:
		return deploy.Hook
	case helm.IsHook(u) && deploy.Annotation(u, helm.AnnotationHook) != "crd-install":
		return deploy.Hook
	}
	return deploy.Regular
}

// ownPhases returns the valid entries of Argo CD's own annotation.
func ownPhases(u *unstructured.Unstructured) deploy.List {
	valid := deploy.List{"PreSync", "Sync", "PostSync", "SyncFail", "Skip"}
	return slices.DeleteFunc(deploy.ParseList(deploy.Annotation(u, AnnotationHook)), func(phase string) bool {
		return !valid.Has(phase)
	})
}

// phasesOf returns the phases in which a sync applies an object. Helm's install and upgrade hooks run in every sync.
func phasesOf(u *unstructured.Unstructured) deploy.List {
	if RoleOf(u) == deploy.Regular {
		return deploy.List{"Sync"}
	}

	phases := ownPhases(u)
	if len(phases) > 0 {
		return phases
	}

	events := deploy.ParseList(deploy.Annotation(u, helm.AnnotationHook))
	if events.Has("pre-install", "pre-upgrade") {
		phases = append(phases, "PreSync")
	}
	if events.Has("post-install", "post-upgrade") {
		phases = append(phases, "PostSync")
	}

	return phases
}

// HookOf reads an object as Argo CD does. One that is skipped counts as a hook that never runs.
func HookOf(u *unstructured.Unstructured) deploy.HookRun {
	if RoleOf(u) == deploy.Regular {
		return deploy.HookRun{}
	}
	runs := phasesOf(u).Has("PreSync", "Sync", "PostSync")
	h := deploy.HookRun{Annotation: AnnotationHook, OnInstall: runs, OnUpdate: runs}
	if len(ownPhases(u)) == 0 && helm.IsHook(u) {
		h.Annotation = helm.AnnotationHook
	}
	policies := deploy.ParseList(
		deploy.Annotation(u, AnnotationHookDeletePolicy) + "," + deploy.Annotation(u, helm.AnnotationHookDeletePolicy),
	)
	h.DeletedAfter = policies.Has("HookSucceeded", "hook-succeeded")
	byDefault := !h.DeletedAfter && !policies.Has("HookFailed", "hook-failed")
	h.DeletedBefore = byDefault || policies.Has("BeforeHookCreation", "before-hook-creation")
	return h
}
