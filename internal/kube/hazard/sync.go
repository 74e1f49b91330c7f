package hazard

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Sync is how Argo CD sends one object to the API server.
type Sync struct {
	// Force deletes the object if its update is refused, and Replace sends it with a PUT.
	Force, Replace bool
	// ServerSide is false with Replace, which wins.
	ServerSide bool
	// OnlyChanged says that a sync leaves the object out unless it differs from the live one.
	OnlyChanged bool
	// KeepsIgnored says that the fields which the Application ignores are taken from the live object.
	KeepsIgnored bool
}

// SyncOf reads the options of an Application, of the object that it applies, and of the live one. The first and last may be nil.
// Argo CD takes Force only from annotations, and no annotation turns the Application's Replace off.
func SyncOf(application, target, live *unstructured.Unstructured) Sync {
	shared := argocd.SyncOptions(application)
	own := argocd.ObjectOptions(target)
	annotated := slices.Concat(own, argocd.ObjectOptions(live))
	s := Sync{
		Force:        slices.Contains(annotated, "Force=true"),
		Replace:      slices.Contains(annotated, "Replace=true") || slices.Contains(shared, "Replace=true"),
		OnlyChanged:  slices.Contains(shared, "ApplyOutOfSyncOnly=true"),
		KeepsIgnored: slices.Contains(shared, "RespectIgnoreDifferences=true") && ignoresKind(application, target.GetKind()),
	}
	if !s.Replace && !slices.Contains(own, "ServerSideApply=false") {
		s.ServerSide = slices.Contains(own, "ServerSideApply=true") || slices.Contains(shared, "ServerSideApply=true")
	}
	return s
}

func ignoresKind(application *unstructured.Unstructured, kind string) bool {
	return slices.ContainsFunc(values.MapsAt(application.Object, "spec", "ignoreDifferences"), func(rule map[string]any) bool {
		return rule["kind"] == kind || rule["kind"] == "*"
	})
}

// Recreates reports whether each sync deletes an object before it creates it. Argo CD exempts Namespaces and CRDs.
func (s Sync) Recreates(u *unstructured.Unstructured) bool {
	return s.Force && s.Replace && !alwaysUpdated(u)
}

// RecreatesRefused reports whether Argo CD deletes an object whose update would be refused.
func (s Sync) RecreatesRefused(u *unstructured.Unstructured) bool {
	if s.Replace {
		return s.Recreates(u)
	}
	return s.Force && !s.ServerSide
}

func alwaysUpdated(u *unstructured.Unstructured) bool { return is(u, "Namespace") || is(u, kindCRD) }

// Refusal is SyncRefusal.
func (s Sync) Refusal(u *unstructured.Unstructured) (Refusal, bool) {
	return SyncRefusal(u, deploy.Apply{Replace: s.Replace, Force: s.Force, KeepsIgnored: s.KeepsIgnored})
}

// SyncRefusal returns why Argo CD's Replace=true fails on an existing object.
func SyncRefusal(u *unstructured.Unstructured, s deploy.Apply) (Refusal, bool) {
	if !s.Replace || s.Force || s.KeepsIgnored {
		return Refusal{}, false
	}
	r, refused := ReplaceRefusal(u, "Replace=true")
	if r.Remedy = "set Replace=true only on the objects that need it"; is(u, "Job.batch") {
		r.Remedy += ", or annotate the Job with " + argocd.AnnotationSyncOptions + ": Force=true,Replace=true to run it in every sync"
	}
	return r, refused
}

// ReplaceRefusal returns why the PUT of an object fails even if its manifest has not changed: it would remove what the cluster added.
// The setting is the one that asks for a PUT.
func ReplaceRefusal(u *unstructured.Unstructured, setting string) (Refusal, bool) {
	switch {
	case is(u, kindClaim) && values.StringAt(u.Object, "spec", "volumeName") == "":
		return Refusal{Field: "spec.volumeName", Detail: setting + " would remove it from the bound claim, and it is immutable"}, true
	case is(u, "Job.batch") && values.At(u.Object, "spec", "manualSelector") != true:
		return Refusal{Field: "spec.selector", Detail: setting + " would remove the generated selector, and it is immutable", Unless: expires(u)}, true
	case is(u, "Pod"):
		return Refusal{Field: "spec", Detail: setting + " would remove what the cluster has added to it, and it is immutable"}, true
	}
	return Refusal{}, false
}
