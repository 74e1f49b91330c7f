package argocdchecks

import (
	"context"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ObjectsWithoutNamespace reports, once for each Application, a namespaced object to which neither
// it nor the destination gives one. Argo CD has no default, and refuses to sync.
func ObjectsWithoutNamespace(_ context.Context, c *lint.Cluster) error {
	reported := map[object.Ref]bool{}
	for _, name := range slices.Sorted(maps.Keys(c.APIServers)) {
		for _, o := range c.APIServers[name].Objects {
			if deploy.KindOf(o.Owner) != argocd.KindApplication || o.GetNamespace() != "" ||
				argocd.RoleOf(o.Unstructured) != deploy.Regular {
				continue
			}

			namespaced, known := c.Namespaced(o.Unstructured, c.APIServers[name])
			if (!namespaced || !known) && !tools.IsGitOpsResource(o.Unstructured) {
				continue
			}

			destination, complete := values.At(o.Owner.Object, "spec", "destination").(map[string]any)
			ref := object.RefOf(o.Owner)
			if complete && values.StringAt(destination, "namespace") == "" && !reported[ref] {
				reported[ref] = true
				o.Report(objectcheck.Problem{
					Code:    finding.FieldInvalid,
					Path:    values.Path{"metadata", "namespace"},
					Missing: true,
					Rule:    "must be set, since " + ref.String() + " has no spec.destination.namespace",
					Note:    "Argo CD syncs nothing until one of the two is set",
				})
			}
		}
	}

	return nil
}
