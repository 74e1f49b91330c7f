package repo

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// IsOfUnappliedBase reports whether a document was built from a folder that is named like a base, only because nothing else builds that
// folder. A base that the configuration lists as a cluster is applied.
func (d *Document) IsOfUnappliedBase() bool {
	if d.Built == nil || d.snapshot == nil || d.AppliedBy() != nil || !convention.Bases.In(d.Built.BuiltBy) {
		return false
	}
	return !slices.ContainsFunc(d.snapshot.options.Clusters, func(c build.Cluster) bool { return c.Name == d.Cluster })
}
