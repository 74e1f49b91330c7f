package argocdchecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// IgnoredOptions warns of the items in an object's sync-options annotation that Argo CD silently ignores.
// For example, "prune=false" does not protect an object, because Argo CD only reads "Prune=false".
func IgnoredOptions(_ context.Context, cluster *lint.Cluster) error {
	for _, server := range cluster.APIServers {
		for _, obj := range server.Objects {
			options := argocd.ObjectOptions(obj.Unstructured)
			if len(options) > 0 && deploy.KindOf(obj.Owner) == argocd.KindApplication {
				reportIgnoredOptions(obj, options)
			}
		}
	}

	return nil
}

func reportIgnoredOptions(obj lint.Object, options []string) {
	// Some options are valid in the syncPolicy of an Application, but not on an object.
	const onObject = true

	for _, option := range options {
		reason, remedy := gitops.IgnoredSyncOption(option, onObject)
		if reason == "" {
			continue
		}

		obj.Report(objectcheck.Problem{
			Severity: finding.Warning,
			Code:     finding.FieldUnknown,
			Path:     values.Path{"metadata", "annotations", argocd.AnnotationSyncOptions},
			Rule:     reason,
			Remedy:   remedy,
			Local:    true,
		})
	}
}
