package checks

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// gitLabSurroundings checks a release of GitLab against the objects beside it. The check of a
// GitLabCore does so itself.
func gitLabSurroundings(ctx context.Context, c *lint.Cluster) error {
	var indexing sync.Mutex
	return c.ForEachRendered(ctx, func(e *lint.Entry) {
		r := e.Release
		server := c.APIServerOfRelease(e)
		if r.GitOps == nil || server == nil || isOtherChart(c.Cache, r) {
			return
		}

		in, _ := r.GitLabInput()
		uses := in.Current.Settings.SecretUses()
		if !in.Current.Incomplete { // Unknown values may name the bucket.
			uses = append(uses, in.Current.Settings.BackupUses(nil)...)
		}

		for _, use := range uses {
			if content, found := secretKey(server, r.Key.Namespace, use.Name, use.Key); found {
				if problem := use.Problem(content); problem != "" {
					e.Add(use.Fault(problem))
				}
			}
		}

		indexing.Lock()
		defer indexing.Unlock()
		index := c.ProviderIndex(server)
		in.Surroundings = lint.GitLabSurroundings(e, c.Entries)
		in.Surroundings.Partial = in.Surroundings.Partial || len(index.Gaps) > 0
		in.Surroundings.Released = r.Charts.NewestGitLab(ctx, r.GitOps.Chart)
		in.Surroundings.Secret = func(name, _ string) gitlabchart.Presence {
			secret := object.ID{GroupKind: schema.GroupKind{Kind: "Secret"}, Namespace: r.Key.Namespace, Name: name}
			for _, provided := range index.Find(secret) {
				if !slices.Contains(r.Rendered.WithHooks(), provided.By) { // The rules read the release's own objects.
					return gitlabchart.Present
				}
			}
			return gitlabchart.Unknown
		}
		in.Current.VersionRefused = finding.Refused(gitlabchart.Check(in, gitlabchart.OfVersions))
		e.Add(gitlabchart.Check(in, gitlabchart.OfSurroundings, gitlabchart.OfAddresses)...)
	})
}

// isOtherChart reports whether a release installs no GitLab. That is remembered, since to find out
// unpacks and loads the chart.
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
