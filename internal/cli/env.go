package cli

import (
	"context"
	"io"
	"io/fs"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Env is everything the command touches outside itself.
type Env struct {
	// Name is how the program was called: portcullis, or kubectl portcullis.
	Name string
	// Stdin is read where a path is a dash.
	Stdin io.Reader
	// Stdout takes the output, Stderr warnings and errors.
	Stdout, Stderr io.Writer
	// StdoutTerminal and StderrTerminal say that a person reads them as they are written: text gets
	// colours there, and a long run says how far it is.
	StdoutTerminal, StderrTerminal bool
	// DirFS opens a directory, as os.DirFS does.
	DirFS func(dir string) fs.FS
	// WorkingDir is the directory that relative paths start from; empty if it is not known.
	WorkingDir string
	// Root opens a directory that no link leads out of, as os.OpenRoot does; nil to use DirFS.
	Root func(dir string) (fs.FS, error)
	// Puller returns what downloads charts; it is nil in a program that has no network.
	Puller func(PullOptions) replay.Puller
	// GitLabCharts returns what downloads and verifies the chart of a GitLabCore; nil without a network.
	GitLabCharts func(context.Context, PullOptions) chart.Publisher
	// Helm returns what downloads for the helm commands; it is nil in a program that has no network.
	Helm func(context.Context, HelmDownload) workspace.HelmClient
	// Clones returns what reads pinned revisions and other Git repositories; nil to read only work trees.
	Clones func(context.Context, PullOptions) remote.Git
	// MergeBase opens the merge base of a revision and HEAD in the checkout at dir, whose files are
	// work; nil without Git.
	MergeBase func(ctx context.Context, dir, revision string, work fs.FS) (workspace.Revision, error)
	// Branches returns the current and the default branch of the checkout at dir; nil without Git.
	Branches func(ctx context.Context, dir string) []string
	// Ignored returns what Git ignores in the checkout at dir; nil without Git.
	Ignored func(ctx context.Context, dir string) []string
	// Cache opens the store of results. It may be nil, or return nil.
	Cache func() memo.Store
	// CreateFile writes a file that does not exist yet.
	CreateFile func(name string, content []byte) error
	// RemoveFile deletes a file; nil to delete none.
	RemoveFile func(name string) error
	// MakeDir creates a directory with its parents, as os.MkdirAll does.
	MakeDir func(name string, mode fs.FileMode) error
	// Lookup reads an environment variable, as os.LookupEnv does.
	Lookup func(name string) (string, bool)
	// Connect opens the cluster that status reads; nil in a program that reaches none.
	Connect func(ClusterFlags) (Cluster, error)
	// Now is the clock of status and plan harbor.
	Now func() time.Time
	// Build is what version prints.
	Build Build
}

// PullOptions are the settings of a Puller.
type PullOptions struct {
	// Offline uses only what earlier runs downloaded, and PlainHTTP allows servers without TLS.
	Offline, PlainHTTP bool
	// Logf prints a warning.
	Logf func(format string, args ...any)
}

func (c *command) system(ctx context.Context, useCache bool) workspace.System {
	s := workspace.System{
		Stdin:      c.Stdin,
		WorkingDir: c.WorkingDir,
		DirFS:      c.DirFS,
		Root:       c.Root,
		Lookup:     c.Lookup,
		MergeBase:  c.MergeBase,
		Logf:       c.logf,
	}
	if c.Puller != nil { // It logs through the workspace, so that a replayed run repeats its warnings.
		s.Puller = c.Puller(PullOptions{
			Offline:   !c.Pull,
			PlainHTTP: c.plainHTTP,
			Logf:      func(format string, args ...any) { c.work.Logf(format, args...) },
		})
	}
	if c.GitLabCharts != nil {
		s.Publisher = c.GitLabCharts(ctx, PullOptions{Offline: !c.Pull, PlainHTTP: c.plainHTTP, Logf: c.logf})
	}
	if c.Clones != nil {
		s.Git = c.Clones(ctx, PullOptions{Offline: !c.Pull, PlainHTTP: c.plainHTTP, Logf: c.logf})
	}
	if c.Branches != nil {
		s.Branches = func(dir string) []string { return c.Branches(ctx, dir) }
	}
	if c.Ignored != nil {
		s.Ignored = func(dir string) []string { return c.Ignored(ctx, dir) }
	}
	if useCache && c.Cache != nil {
		s.Store = c.Cache()
	}

	return s
}

// operators returns the checkers of the GitLab and Harbor kinds that this build has.
func operators(w *workspace.Workspace) lint.Checkers {
	return append(gitlabCheckers(w), newHarborChecker())
}

// Build holds the versions of the program and of what it was built with.
type Build struct {
	Version              string
	Go, Helm, Kubernetes string
}
