package argocd

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SyncsAutomatically reports whether an Application applies a new commit without a manual sync.
func SyncsAutomatically(application *unstructured.Unstructured) bool {
	if deploy.Annotation(application, "argocd."+Group+"/skip-reconcile") == "true" {
		return false
	}

	automated := values.At(application.Object, "spec", "syncPolicy", "automated")
	return automated != nil && values.At(automated, "enabled") != false
}

// Apply returns how a sync updates an object. Argo CD reads sync options from the Application, from the manifest and
// from the live object. The Application's Resource may be nil.
func (a Application) Apply(obj deploy.Object, live *unstructured.Unstructured) deploy.Apply {
	applicationOptions := SyncOptions(a.Resource)
	manifestOptions := ObjectOptions(obj.Unstructured)
	annotatedOptions := slices.Concat(manifestOptions, ObjectOptions(live))

	// Force counts only in an annotation, and no annotation turns off the Application's Replace.
	apply := deploy.Apply{
		CreateOnly:      a.Role(obj) == deploy.Ignored,
		Force:           annotatedOptions.Has("Force=true"),
		Replace:         annotatedOptions.Has("Replace=true") || applicationOptions.Has("Replace=true"),
		ForceAnnotation: AnnotationSyncOptions + ": Force=true,Replace=true",
		OnlyChanged:     applicationOptions.Has("ApplyOutOfSyncOnly=true"),
		KeepsIgnored:    applicationOptions.Has("RespectIgnoreDifferences=true") && a.ignoresKind(obj.GetKind()),
	}
	if apply.Replace {
		// A forced replace deletes the object first. Argo CD spares Namespaces and CRDs.
		apply.Recreates = apply.Force && !deploy.IsNamespaceOrCRD(obj.Unstructured)
		apply.RecreatesRefused = apply.Recreates
		return apply
	}

	inherited := DefaultMethod
	if applicationOptions.Has("ServerSideApply=true") {
		inherited = deploy.MethodServerSide
	}
	apply.ServerSide = ApplyMethod(inherited, manifestOptions) == deploy.MethodServerSide
	apply.OnlyServerSide = apply.ServerSide
	apply.RecreatesRefused = apply.Force && !apply.ServerSide
	return apply
}

// ignoresKind reports whether spec.ignoreDifferences has a rule for the kind.
func (a Application) ignoresKind(kind string) bool {
	rules := values.MapsAt(a.Resource.Object, "spec", "ignoreDifferences")
	return slices.ContainsFunc(rules, func(rule map[string]any) bool {
		return rule["kind"] == kind || rule["kind"] == "*"
	})
}

// Apply returns whether spec.syncPolicy.applicationsSync lets the ApplicationSet update its Applications.
func (s ApplicationSet) Apply(deploy.Object, *unstructured.Unstructured) deploy.Apply {
	policy := s.applicationsSync()
	return deploy.Apply{CreateOnly: policy == "create-only" || policy == "create-delete"}
}

func (s ApplicationSet) applicationsSync() string {
	return values.StringAt(s.Resource.Object, "spec", "syncPolicy", "applicationsSync")
}
