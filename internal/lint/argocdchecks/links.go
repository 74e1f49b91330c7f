package argocdchecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Links reports, at the first Application that reads the repository, each symbolic link for which
// Argo CD refuses all of it.
func Links(_ context.Context, c *lint.Cluster) error {
	if len(c.Layout.Links) == 0 {
		return nil
	}

	i := slices.IndexFunc(c.Entries, (*lint.Entry).ReadsThisRepository)
	if i < 0 {
		return nil
	}

	for _, link := range c.Layout.Links {
		c.Entries[i].State = lint.Checked
		c.Entries[i].AddAt(repo.Located{
			Position: link,
			Fault: finding.Fault{
				Severity: finding.Warning,
				Code:     finding.ManifestInvalid,
				Value:    finding.Digest(link.File),
				Message: "the link " + link.File + " is absolute or leaves the repository, so Argo CD builds no Application of this repository, " +
					"unless reposerver.allow.oob.symlinks is set",
				Remedy: "remove the link",
				Fixes:  []finding.Fix{{Do: "make it a relative one inside the repository"}},
			},
		})
	}

	return nil
}
