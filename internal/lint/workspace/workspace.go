// Package workspace prepares runs of package lint for paths on a machine. It finds the repository,
// its configuration, the charts, policies and CRDs and the base revision, and reads all of them
// through a System.
package workspace

import (
	"context"
	"io"
	"io/fs"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/config"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// System is what a Workspace touches outside itself. DirFS, Lookup and Logf are required.
type System struct {
	Stdin      io.Reader
	WorkingDir string
	// DirFS opens a directory, and Root one that no link leads out of.
	DirFS  func(dir string) fs.FS
	Root   func(dir string) (fs.FS, error)
	Lookup func(name string) (string, bool)
	Puller replay.Puller
	Git    remote.Git
	// Publisher has the charts of GitLabCores. It may be nil, and is read through Workspace.GitLabCharts.
	Publisher chart.Publisher
	// MergeBase opens the merge base of a revision and HEAD in the checkout at dir, whose files are work.
	MergeBase func(ctx context.Context, dir, revision string, work fs.FS) (Revision, error)
	// Branches asks Git for the current and the default branch of the checkout at dir. It may be nil.
	Branches func(dir string) []string
	// Ignored asks Git what it ignores in the checkout at dir. It may be nil.
	Ignored func(dir string) []string
	// Store keeps results for later runs. It may be nil.
	Store memo.Store
	Logf  func(format string, args ...any)
	// Progress is called concurrently, with the number of all documents, for each one that Validate has checked.
	Progress func(total int)
}

// Options are the settings of the flags with the same names.
type Options struct {
	ConfigFile, Charts, Base string
	// KubeVersion wins over the configuration if KubeVersionSet, and is the fallback otherwise.
	KubeVersion                    string
	KubeVersionSet, NoRender, Pull bool
	AllWarnings                    bool
	APIVersions, Policies, CRDs    []string
	Shard                          fleet.Shard
}

// Workspace holds what the runs of one command share.
type Workspace struct {
	System
	Options
	// Catalogue opens the charts of Options.Charts, once.
	Catalogue func() (*chart.Catalogue, error)

	operators func(*Workspace) lint.Checkers
	wired     lint.Checkers
	config    *config.Config
	// rootDir replaces the root of the repository when the base is a directory.
	rootDir string
	// baseBranch is the branch that Options.Base names. The change is merged into it, so the work tree stands for it.
	baseBranch string
	// change has the files of both revisions while they are compared.
	change *remote.Change
	// copiedRoots are the files that are not loaded, because they only repeat other roots.
	copiedRoots []string
	// checkouts maps Git URLs to absolute directories. The checked repository itself stands for a fork or a mirror.
	checkouts map[string]string
	// loaded are the names in the repository that are read, and focus those whose users are checked; nil for all.
	loaded, focus []string
	// crds and known are made once, since standard input can be read only once.
	crds  []*unstructured.Unstructured
	known *lint.KnownCRDs
	// cache is below builds and releases. Both revisions of a comparison share all three.
	cache    *memo.Cache
	builds   *build.Cache
	releases *gitops.Cache
	// repeatable says that another run with the same inputs gives the same result.
	repeatable bool
	// unrecorded says that the run has read something that a replay would not notice.
	unrecorded *atomic.Bool
}

// New returns a workspace that has read nothing yet. Operators returns the checkers of further
// kinds, for it or for its base revision.
func New(system System, options Options, operators func(*Workspace) lint.Checkers) *Workspace {
	w := &Workspace{System: system, Options: options, operators: operators, unrecorded: &atomic.Bool{}}
	w.cache = memo.New(system.Store, system.WorkingDir)
	w.builds = &build.Cache{Memo: w.cache}
	if system.Store != nil || options.Base != "" {
		w.releases = &gitops.Cache{Memo: w.cache}
	}
	w.Catalogue = sync.OnceValues(w.openCharts)
	return w
}

// Variable reads an environment variable; one that is empty counts as not set.
func (w *Workspace) Variable(name, otherwise string) string {
	if value, _ := w.Lookup(name); value != "" {
		return value
	}
	return otherwise
}
