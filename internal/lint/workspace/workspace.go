// Package workspace connects the checker to the user's machine. For the paths of a command line, it finds the
// repository, its configuration, the charts, policies and CRDs, and the base revision, and then runs the checks.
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

// System gives a Workspace its access to files, Git and the network. DirFS, Lookup and Logf are required.
type System struct {
	Stdin      io.Reader
	WorkingDir string
	// DirFS opens a directory.
	DirFS func(dir string) fs.FS
	// Root opens a directory so that no link leads out of it.
	Root func(dir string) (fs.FS, error)
	// Lookup reads an environment variable.
	Lookup func(name string) (string, bool)

	// Puller downloads charts and remote files.
	Puller replay.Puller
	// Publisher provides the charts of GitLabCores. Read it through Workspace.GitLabCharts.
	Publisher chart.Publisher

	// Git reads pinned revisions and other repositories.
	Git remote.Git
	// MergeBase opens the merge base of a revision and HEAD. dir is the checkout, and work is its work tree.
	MergeBase func(ctx context.Context, dir, revision string, work fs.FS) (Revision, error)
	// Branches returns the current and the default branch of the checkout at dir.
	Branches func(dir string) []string
	// Ignored returns the paths that Git ignores in the checkout at dir.
	Ignored func(dir string) []string

	// Store keeps results for later runs.
	Store memo.Store
	// Logf prints a warning or a note.
	Logf func(format string, args ...any)
	// Progress is called after Validate has checked a document, with the number of all documents. Calls are concurrent.
	Progress func(total int)
}

// Options holds the command-line flags of the same names.
type Options struct {
	ConfigFile string
	Charts     string
	Base       string
	Policies   []string
	CRDs       []string
	// Namespace is the default for GitLab resources without metadata.namespace.
	Namespace string

	// KubeVersion is the value of --kube-version, or that flag's default.
	KubeVersion string
	// KubeVersionSet is true if the user has passed the flag, which then takes precedence over the configuration.
	KubeVersionSet bool
	APIVersions    []string

	NoRender    bool
	Pull        bool
	AllWarnings bool
	Shard       fleet.Shard
}

// Workspace holds the state of one command, which may check several revisions of a repository.
type Workspace struct {
	System
	Options
	// Catalogue opens the directory of charts on its first call.
	Catalogue func() (*chart.Catalogue, error)

	// operators creates the checkers of the GitLab and Harbor kinds.
	operators func(*Workspace) lint.Checkers
	// checkers caches the result of Checkers.
	checkers lint.Checkers
	// config is the content of .portcullis.yaml. It is nil until configure has run.
	config *config.Config
	// checkouts maps Git URLs to directories. The URL of a fork or a mirror may map to the checked repository itself.
	checkouts map[string]string
	// crds are the CRDs of --crds. They are kept, because standard input can be read only once.
	crds []*unstructured.Unstructured
	// knownCRDs combines crds with the bundled CRDs.
	knownCRDs *lint.KnownCRDs

	// rootDir overrides the detected root of the repository, as when the base is a directory.
	rootDir string
	// loaded lists the paths that are read, relative to the root.
	loaded []string
	// focus lists the paths that the user has named, if more had to be loaded to find their users. Otherwise it is nil.
	focus []string
	// copiedRoots are the files that are not loaded, because they only repeat another root Application.
	copiedRoots []string
	// baseBranch is the branch that Base names. The work tree stands for this branch after the merge.
	baseBranch string
	// export is set if Base is the output of "kubectl get".
	export *exportedBase
	// change holds the files of both revisions during a comparison.
	change *remote.Change

	// cache memoizes work for all revisions.
	cache *memo.Cache
	// builds keeps the results of Kustomize in cache.
	builds *build.Cache
	// releases keeps the checked releases in cache. It is nil if there is neither a Store nor a base.
	releases *gitops.Cache
	// repeatable is true if another run with the same inputs gives the same result.
	repeatable bool
	// unrecorded is set when the run reads an input whose change Replay would not notice.
	unrecorded *atomic.Bool
}

// New returns a workspace that has read nothing yet. operators creates the checkers of the GitLab and Harbor kinds.
// It is a function because a base revision with its own charts needs its own checkers.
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

// Cache returns the cache that all checks of the command share.
func (w *Workspace) Cache() *memo.Cache { return w.cache }

// Variable reads an environment variable, and returns the fallback if it is unset or empty.
func (w *Workspace) Variable(name, fallback string) string {
	if value, _ := w.Lookup(name); value != "" {
		return value
	}
	return fallback
}

func discardLog(string, ...any) {}
