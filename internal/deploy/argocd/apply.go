package argocd

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SyncsAutomatically reports whether an Application applies a commit without being told to.
func SyncsAutomatically(application *unstructured.Unstructured) bool {
	automated := values.At(application.Object, "spec", "syncPolicy", "automated")
	skipped := deploy.Annotation(application, "argocd."+Group+"/skip-reconcile") == "true"
	return automated != nil && values.At(automated, "enabled") != false && !skipped
}

// Apply reads the options of the Application, of the object and of the live one. The Application's Resource may be nil.
// Argo CD takes Force only from annotations, and no annotation turns the Application's Replace off.
func (a Application) Apply(o deploy.Object, live *unstructured.Unstructured) deploy.Apply {
	shared := SyncOptions(a.Resource)
	own := ObjectOptions(o.Unstructured)
	annotated := slices.Concat(own, ObjectOptions(live))
	apply := deploy.Apply{
		CreateOnly:      a.Role(o) == deploy.Ignored,
		Force:           annotated.Has("Force=true"),
		Replace:         annotated.Has("Replace=true") || shared.Has("Replace=true"),
		ForceAnnotation: AnnotationSyncOptions + ": Force=true,Replace=true",
		OnlyChanged:     shared.Has("ApplyOutOfSyncOnly=true"),
		KeepsIgnored:    shared.Has("RespectIgnoreDifferences=true") && a.ignoresKind(o.GetKind()),
	}
	if apply.Replace {
		apply.Recreates = apply.Force && !deploy.IsNamespaceOrCRD(o.Unstructured)
		apply.RecreatesRefused = apply.Recreates
		return apply
	}

	inherited := DefaultMethod
	if shared.Has("ServerSideApply=true") {
		inherited = deploy.MethodServerSide
	}
	apply.ServerSide = ApplyMethod(inherited, own) == deploy.MethodServerSide
	apply.OnlyServerSide = apply.ServerSide
	apply.RecreatesRefused = apply.Force && !apply.ServerSide
	return apply
}

func (a Application) ignoresKind(kind string) bool {
	return slices.ContainsFunc(
		values.MapsAt(a.Resource.Object, "spec", "ignoreDifferences"),
		func(rule map[string]any) bool {
			return rule["kind"] == kind || rule["kind"] == "*"
		},
	)
}

// Apply follows spec.syncPolicy.applicationsSync.
func (s ApplicationSet) Apply(deploy.Object, *unstructured.Unstructured) deploy.Apply {
	return deploy.Apply{CreateOnly: s.policy() == "create-only" || s.policy() == "create-delete"}
}

func (s ApplicationSet) policy() string {
	return values.StringAt(s.Resource.Object, "spec", "syncPolicy", "applicationsSync")
}
