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

// IgnoredOptions warns of a sync option in the annotation of an object that Argo CD does not read, such as prune=false.
func IgnoredOptions(_ context.Context, c *lint.Cluster) error {
	for _, server := range c.APIServers {
		for _, o := range server.Objects {
			options := argocd.ObjectOptions(o.Unstructured)
			if len(options) == 0 || deploy.KindOf(o.Owner) != argocd.KindApplication {
				continue
			}

			for _, option := range options {
				if problem, remedy := gitops.IgnoredSyncOption(option, true); problem != "" {
					o.Report(objectcheck.Problem{
						Severity: finding.Warning,
						Code:     finding.FieldUnknown,
						Path:     values.Path{"metadata", "annotations", argocd.AnnotationSyncOptions},
						Rule:     problem,
						Remedy:   remedy,
						Local:    true,
					})
				}
			}
		}
	}

	return nil
}
