// Package lint is the model that checks read and write: clusters with their entries, objects,
// owners, gaps and findings. Package fleet assembles it. Neither knows a product: the kinds come
// from Checkers.
package lint

import (
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Options say what a run checks.
type Options struct {
	Checkers Checkers
	// Cluster returns what is known about a cluster.
	Cluster func(name string) Target
	// NoRender leaves the templates out.
	NoRender bool
	// Keep retains charts and rendered objects in the result.
	Keep bool
	// Policies returns those of a namespace; nil for none.
	Policies func(cluster, namespace string) policy.Set
	// Documents are those to check; nil for those of the snapshot, which can be referred to in any case.
	Documents []*repo.Document
	// Roots are checked in addition to the documents.
	Roots []RootChart
	// Checks run in order for each cluster, after all its releases are rendered.
	Checks []Check
	// CRDs and Cache are handed to the Checks. Both may be nil.
	CRDs  *KnownCRDs
	Cache *memo.Cache
	// ChartFiles returns the files that the HelmRelease of an entry has its chart from, in place of
	// those of the snapshot. It and its result may be nil.
	ChartFiles func(*Entry) fs.FS
	// RunningChart returns the Request.RunningChart of an entry. It is nil without a base revision.
	RunningChart func(*Entry) string
	// Overview says that the whole repository is checked, rather than named paths or a change.
	Overview bool
	// Progress, if not nil, is called concurrently for each document that is done.
	Progress func()
}

// RootChart is a chart folder that is installed into a cluster from outside the repository.
type RootChart struct {
	Cluster, Folder string
	gitops.Install
}
