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

// Env connects the CLI to the outside world. The program's main function fills it in, and tests replace parts of it.
type Env struct {
	// Name is how the program was called: "portcullis", or "kubectl portcullis".
	Name string
	// Build holds the versions that the version command prints.
	Build Build
	// Lookup reads an environment variable, as os.LookupEnv does.
	Lookup func(name string) (string, bool)
	// Now returns the current time, for the commands status and plan harbor.
	Now func() time.Time

	// Stdin is read for the path "-".
	Stdin io.Reader
	// Stdout receives the result of a command.
	Stdout io.Writer
	// Stderr receives warnings and errors.
	Stderr io.Writer
	// StdoutTerminal is true if Stdout is a terminal, which gets a layout and colours for people.
	StdoutTerminal bool
	// TerminalWidth is the number of columns of that terminal, or zero if it is unknown.
	TerminalWidth int
	// StderrTerminal is true if Stderr is a terminal, on which a long run shows its progress.
	StderrTerminal bool

	// WorkingDir is the directory that relative paths start from. It is empty if it is unknown.
	WorkingDir string
	// DirFS opens a directory, as os.DirFS does.
	DirFS func(dir string) fs.FS
	// Root opens a directory that no link can lead out of, as os.OpenRoot does. If it is nil, DirFS is used.
	Root func(dir string) (fs.FS, error)
	// CreateFile writes a file that does not exist yet.
	CreateFile func(name string, content []byte) error
	// RemoveFile deletes a file. If it is nil, no file is deleted.
	RemoveFile func(name string) error
	// MakeDir creates a directory with its parents, as os.MkdirAll does.
	MakeDir func(name string, mode fs.FileMode) error
	// Cache opens the store of cached results. It may be nil, or return nil.
	Cache func() memo.Store

	// The following functions use the network. They are nil in a program without one.

	// Puller creates the downloader for the charts of a repository.
	Puller func(PullOptions) replay.Puller
	// GitLabCharts creates the downloader for the chart of a GitLabCore, which also verifies that chart.
	GitLabCharts func(context.Context, PullOptions) chart.Publisher
	// Helm creates the client with which the helm commands find charts and values files.
	Helm func(context.Context, HelmDownload) workspace.HelmClient
	// Connect opens the cluster that the status command reads.
	Connect func(ClusterFlags) (Cluster, error)

	// The following functions use Git. They are nil in a program without it.

	// Clones creates the reader for pinned revisions and for other Git repositories.
	Clones func(context.Context, PullOptions) remote.Git
	// MergeBase opens the merge base of a revision and HEAD. dir is the checkout, and work is its work tree.
	MergeBase func(ctx context.Context, dir, revision string, work fs.FS) (workspace.Revision, error)
	// Branches returns the current and the default branch of the checkout at dir.
	Branches func(ctx context.Context, dir string) []string
	// Ignored returns the paths that Git ignores in the checkout at dir.
	Ignored func(ctx context.Context, dir string) []string
}

// PullOptions configure the download of charts and Git repositories.
type PullOptions struct {
	// Offline allows only the files that earlier runs have downloaded.
	Offline bool
	// PlainHTTP allows servers without TLS.
	PlainHTTP bool
	// Helm holds the flags of helm validate or helm diff. It is nil for other commands.
	Helm *HelmDownload
	// Logf prints a warning.
	Logf func(format string, args ...any)
}

// system configures the environment with the flags of this run, for use by the workspace.
func (c *command) system(ctx context.Context, useCache bool) workspace.System {
	system := workspace.System{
		Stdin:      c.Stdin,
		WorkingDir: c.WorkingDir,
		DirFS:      c.DirFS,
		Root:       c.Root,
		Lookup:     c.Lookup,
		MergeBase:  c.MergeBase,
		Logf:       c.logf,
	}

	pullOptions := PullOptions{Offline: !c.Pull, PlainHTTP: c.plainHTTP, Helm: c.helmDownload, Logf: c.logf}
	if c.Puller != nil {
		// The workspace records these warnings, so that a run from the cache repeats them.
		// c.work is still nil here, so the function reads it on each call.
		recorded := pullOptions
		recorded.Logf = func(format string, args ...any) { c.work.Logf(format, args...) }
		system.Puller = c.Puller(recorded)
	}
	if c.GitLabCharts != nil {
		system.Publisher = c.GitLabCharts(ctx, pullOptions)
	}
	if c.Clones != nil {
		system.Git = c.Clones(ctx, pullOptions)
	}

	if c.Branches != nil {
		system.Branches = func(dir string) []string { return c.Branches(ctx, dir) }
	}
	if c.Ignored != nil {
		system.Ignored = func(dir string) []string { return c.Ignored(ctx, dir) }
	}
	if useCache && c.Cache != nil {
		system.Store = c.Cache()
	}
	return system
}

// operators returns the checkers of the GitLab and Harbor kinds that this build has.
func operators(w *workspace.Workspace) lint.Checkers {
	return append(gitlabCheckers(w), newHarborChecker())
}

// Build holds the version of the program, and the versions of Go and of the libraries that it was built with.
type Build struct {
	Version    string
	Go         string
	Helm       string
	Kubernetes string
}
