package checks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// secretFormats checks the Secrets among the files that a Flux or Argo CD release of GitLab names. The check of a GitLabCore does so itself.
func secretFormats(ctx context.Context, c *lint.Cluster) error {
	return c.EachRendered(ctx, func(e *lint.Entry) {
		r := e.Release
		if r.GitOps == nil || isOtherChart(c.Cache, r) {
			return
		}
		gitlab, ok := gitops.GitLabOf(r.Tools, r.Chart, r.Effective)
		if !ok || c.APIServerOfRelease(e) == nil {
			return
		}
		for _, use := range gitlab.SecretUses() {
			if content, found := secretKey(c.APIServerOfRelease(e), r.Key.Namespace, use.Name, use.Key); found {
				if problem := use.Format.Problem(content); problem != "" {
					e.Add(use.Fault(problem))
				}
			}
		}
	})
}

// isOtherChart reports whether a release installs no GitLab. That is remembered, since to find out unpacks and loads the chart.
func isOtherChart(cache *memo.Cache, r *lint.Release) bool {
	if r.Inputs == (memo.Digest{}) {
		cache = nil
	}
	return cache.Holds(memo.Sum("installs no GitLab", r.Inputs), func() bool {
		_, found := gitops.GitLabOf(r.Tools, r.Chart, r.Effective)
		return !found
	})
}

func secretKey(server *lint.APIServer, namespace, name, key string) (content string, found bool) {
	for _, o := range server.Objects {
		if !o.Rendered && o.GetKind() == "Secret" && o.GetName() == name && o.AppliedNamespace() == namespace {
			content, found = o.Entry.Document.Data[key]
			break
		}
	}
	return content, found
}
