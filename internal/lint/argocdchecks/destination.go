package argocdchecks

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ObjectsWithoutNamespace reports, once for each Application, a namespaced object to which neither it nor the destination gives one.
// Argo CD has no default, and refuses to sync.
func ObjectsWithoutNamespace(_ context.Context, c *lint.Cluster) error {
	reported := map[object.Ref]bool{}
	for _, name := range slices.Sorted(maps.Keys(c.Sites)) {
		for _, o := range c.Sites[name].Objects {
			if o.GetNamespace() != "" || argocd.RoleOf(o.Unstructured) != deploy.Regular {
				continue
			}
			if namespaced, known := c.Namespaced(o.Unstructured, c.Sites[name]); (!namespaced || !known) && !tools.IsResource(o.Unstructured) {
				continue
			}
			for _, application := range applicationsOf(o) {
				destination, complete := values.At(application.Object, "spec", "destination").(map[string]any)
				if ref := object.RefOf(application); complete && values.StringAt(destination, "namespace") == "" && !reported[ref] {
					reported[ref] = true
					o.Report(objectcheck.Problem{
						Code: finding.FieldInvalid, Path: values.Path{"metadata", "namespace"}, Missing: true,
						Rule: "must be set, since " + ref.String() + " has no spec.destination.namespace", Note: "Argo CD syncs nothing until one of the two is",
					})
				}
			}
		}
	}
	return nil
}

// applicationsOf returns the Applications that apply an object as it is here.
func applicationsOf(o lint.Object) []*unstructured.Unstructured {
	if o.Rendered {
		if o.Entry.Release.Applier != chartcheck.ArgoCD {
			return nil
		}
		return []*unstructured.Unstructured{o.Entry.Installer()}
	}
	uses := o.Entry.Uses()
	out := make([]*unstructured.Unstructured, len(uses))
	for i, use := range uses {
		out[i] = &unstructured.Unstructured{Object: use.By.Object}
	}
	return out
}
