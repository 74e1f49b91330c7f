package argocd

import (
	"context"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// IgnoredOptions warns of a sync option in the annotation of an object that Argo CD does not read, such as prune=false.
func IgnoredOptions(_ context.Context, c *lint.Cluster) error {
	const annotation = "argocd.argoproj.io/sync-options"
	for _, site := range c.Sites {
		for _, o := range site.Objects {
			written := values.StringAt(o.Object, "metadata", "annotations", annotation)
			if written == "" || len(applicationsOf(o)) == 0 {
				continue
			}
			for option := range strings.SplitSeq(written, ",") {
				if problem, remedy := gitops.IgnoredSyncOption(strings.TrimSpace(option), true); problem != "" {
					o.Report(objectcheck.Problem{
						Severity: finding.Warning, Code: finding.FieldUnknown, Path: values.Path{"metadata", "annotations", annotation},
						Rule: problem + "; " + remedy, Remedy: remedy, Local: true,
					})
				}
			}
		}
	}
	return nil
}
