package compare

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Assembler makes the clusters of the revisions, and of the steps between them.
type Assembler interface {
	// FollowRendered returns a snapshot that also has the sources of the Applications that its charts render.
	FollowRendered(ctx context.Context, snapshot *repo.Snapshot, options lint.Options) (*repo.Snapshot, error)
	// Open sorts the documents of a snapshot into clusters, and does no further work yet.
	Open(snapshot *repo.Snapshot, options lint.Options) Fleet
}

// Fleet is the clusters of one snapshot. Package fleet implements it.
type Fleet interface {
	// Survey finds the releases of every cluster with their charts and values.
	Survey(ctx context.Context) (map[string]*lint.Cluster, error)
	// Check renders and checks the chosen clusters.
	Check(ctx context.Context, chosen func(cluster string) bool) error
	// Result returns the entries so far.
	Result() *lint.Result
	// Layout tells which documents are applied.
	Layout() lint.Layout
	// Revisit returns a cluster that was checked, or nil.
	Revisit(name string) *lint.Cluster
}
