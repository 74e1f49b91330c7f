package argocdchecks

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ObjectsWithoutNamespace reports a namespaced object that gets a namespace neither from its manifest nor from
// spec.destination of its Application. Unlike kubectl, Argo CD has no default namespace, and refuses to sync.
// Only the first such object of each Application is reported.
func ObjectsWithoutNamespace(_ context.Context, cluster *lint.Cluster) error {
	reported := map[object.Ref]bool{}

	for obj := range cluster.Objects() {
		if deploy.KindOf(obj.Owner) != argocd.KindApplication || !needsDefaultNamespace(cluster, obj) {
			continue
		}

		application := object.RefOf(obj.Owner)
		if reported[application] || !hasDestinationWithoutNamespace(obj.Owner) {
			continue
		}

		reported[application] = true
		obj.Report(objectcheck.Problem{
			Code:    finding.FieldInvalid,
			Path:    values.Path{"metadata", "namespace"},
			Missing: true,
			Rule:    "must be set, since " + application.String() + " has no spec.destination.namespace",
			Note:    "Argo CD syncs nothing until one of the two is set",
			Fixes:   olderKustomizeFixes(obj),
		})
	}

	return nil
}

// olderKustomizeFixes names the setting that decides whether an object of helmCharts gets its overlay's namespace.
// It returns nil for other objects, and if the version of Kustomize is known.
func olderKustomizeFixes(obj lint.Object) []finding.Fix {
	if !obj.Rendered || obj.Entry.Release.GitOps == nil {
		return nil
	}

	chartBuild := obj.Entry.Release.GitOps.PostRender.Inflated
	if chartBuild == nil || !chartBuild.MayBe57 || chartBuild.Kustomize57 {
		return nil
	}

	return []finding.Fix{{
		When: "if your Argo CD is older than 3.3, and so applies an overlay's namespace to helmCharts",
		Do:   "set argocd.version in .portcullis.yaml",
	}}
}

// needsDefaultNamespace reports whether an object has no namespace although its kind certainly needs one.
// It is false for hooks, and for objects that Argo CD ignores.
func needsDefaultNamespace(cluster *lint.Cluster, obj lint.Object) bool {
	if obj.GetNamespace() != "" || argocd.RoleOf(obj.Unstructured) != deploy.Regular {
		return false
	}

	namespaced, scopeKnown := cluster.Namespaced(obj.Unstructured, cluster.APIServerOf(obj))
	if namespaced && scopeKnown {
		return true
	}

	// The resources of Flux and Argo CD are known to be namespaced, even without their CRDs.
	return tools.IsGitOpsResource(obj.Unstructured)
}

// hasDestinationWithoutNamespace is false if spec.destination is absent, because such an Application is incomplete.
func hasDestinationWithoutNamespace(application *unstructured.Unstructured) bool {
	destination, found := values.At(application.Object, "spec", "destination").(map[string]any)
	return found && values.StringAt(destination, "namespace") == ""
}
