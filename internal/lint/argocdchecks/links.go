package argocdchecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Links warns of each symbolic link that is absolute or points outside the repository.
// By default, one such link makes Argo CD refuse the whole repository, even if no Application uses the link.
func Links(_ context.Context, cluster *lint.Cluster) error {
	outOfBoundsLinks := cluster.Layout.RefusedSymlinks
	if len(outOfBoundsLinks) == 0 {
		return nil
	}

	// Every Application that reads the repository is affected, so reporting the links for the first is enough.
	i := slices.IndexFunc(cluster.Entries, (*lint.Entry).ReadsThisRepository)
	if i < 0 {
		return nil
	}

	application := cluster.Entries[i]
	application.State = lint.Checked
	for _, link := range outOfBoundsLinks {
		application.AddAt(repo.Located{Position: link, Fault: outOfBoundsLinkFault(link.File)})
	}

	return nil
}

func outOfBoundsLinkFault(file string) finding.Fault {
	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ManifestInvalid,
		Value:    finding.Digest(file),
		Message: "the link " + file + " is absolute or leaves the repository, " +
			"so Argo CD builds no Application of this repository, unless reposerver.allow.oob.symlinks is set",
		Remedy: "remove the link",
		Fixes:  []finding.Fix{{Do: "make it a relative one inside the repository"}},
	}
}
