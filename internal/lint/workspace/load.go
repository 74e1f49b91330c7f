package workspace

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// load reads the paths from the work tree. Without a base it leaves out the copies of Argo CD's
// roots, unless the user or one of some names takes a copy for a cluster. A comparison knows its
// copies from the base, and must sort both revisions into the same clusters.
func (w *Workspace) load(ctx context.Context, paths []string, clusters ...string) (*repo.Snapshot, error) {
	snapshot, err := w.loadAll(ctx, paths)
	if err != nil || w.Base != "" || slices.Contains(paths, "-") { // Standard input can be read only once.
		return snapshot, err
	}

	copies := slices.DeleteFunc(snapshot.RepeatedRoots(), func(root repo.RootFile) bool {
		isNamed := slices.Contains(w.loaded, root.Name) || lint.IsAtOrBelow(root.Name, w.focus...)
		givesName := root.Cluster != "" &&
			strings.Contains(root.Name, root.Cluster) // Any other cluster stays without the copy.
		return isNamed ||
			(givesName && (slices.Contains(clusters, root.Cluster) || w.config.NamesCluster(root.Cluster)))
	})
	if len(copies) == 0 {
		return snapshot, nil
	}
	if w.focus == nil {
		w.Logf(
			"skipped %q: it is a copy of another root; if a cluster gets it, list it under clusters (%d in all)",
			snapshot.DisplayPath(copies[0].Name),
			len(copies),
		)
	}

	logf := w.Logf
	defer func() {
		w.Logf = logf
		w.copiedRoots = nil
	}()
	w.Logf = func(string, ...any) {}
	for _, root := range copies {
		w.copiedRoots = append(w.copiedRoots, root.Files...)
	}

	return w.loadAll(ctx, paths)
}

func (w *Workspace) loadAll(ctx context.Context, paths []string) (*repo.Snapshot, error) {
	if err := w.configure(paths); err != nil {
		return nil, err
	}

	options := w.repoOptions(ctx, paths)
	options.Outside = w.DirFS
	if w.focus == nil { // What is skipped elsewhere does not concern named files.
		options.Logf = w.Logf
	}

	options.Ignored = w.ignoredByGit(options.Location)
	snapshot, err := repo.Load(ctx, w.openRoot(options.Root), paths, options)
	for _, p := range paths {
		name, ok := options.Inside(p)
		if err == nil && ok && build.IsChart(snapshot.Files, name) && !gitops.InstallsCharts(snapshot.Files, name) {
			w.Logf("skipped %q: it is a chart, which is checked with the releases that install it", p)
		}
	}

	if err != nil {
		return nil, err
	}

	return w.followRendered(ctx, snapshot)
}

func (w *Workspace) followRendered(ctx context.Context, snapshot *repo.Snapshot) (*repo.Snapshot, error) {
	options := lint.Options{
		Checkers: w.Checkers(ctx),
		Cluster:  w.targets(snapshot),
		NoRender: w.NoRender,
		Roots:    w.config.Roots(w.loaded),
		Cache:    w.cache,
	}
	snapshot, err := fleet.FollowRendered(ctx, snapshot, options)
	if err != nil {
		return nil, err
	}
	return fleet.InflateCharts(ctx, snapshot, options)
}

// keepFormerRoots loads the new revision again if it no longer shows where a root of the base reads.
func (w *Workspace) keepFormerRoots(ctx context.Context, head *compare.Revision, base compare.Revision) error {
	snapshot, err := head.Snapshot.WithRootsOf(ctx, base.Snapshot)
	if snapshot == nil {
		return err
	}
	if head.Snapshot, err = w.followRendered(ctx, snapshot); err == nil {
		head.Options, err = w.lintOptions(ctx, head.Snapshot)
	}
	return err
}

// ignoredByGit returns the files and folders that no commit will have, except those that the command line names.
func (w *Workspace) ignoredByGit(at repo.Location) []string {
	if _, err := fs.Stat(w.DirFS(at.Root), ".git"); err != nil || w.Ignored == nil {
		return nil
	}
	return slices.DeleteFunc(w.Ignored(at.Root), func(ignored string) bool {
		return slices.ContainsFunc(slices.Concat(w.loaded, w.focus), func(named string) bool {
			return lint.IsAtOrBelow(named, ignored)
		})
	})
}

func (w *Workspace) locate(paths []string) repo.Location {
	location := repo.Find(paths, w.WorkingDir, w.DirFS)
	location.Root = cmp.Or(w.rootDir, location.Root)
	return location
}

func (w *Workspace) repoOptions(ctx context.Context, paths []string) repo.Options {
	location := w.locate(paths)
	w.loaded = nil
	for _, p := range paths {
		if name, inside := location.Inside(p); inside {
			w.loaded = append(w.loaded, name)
		}
	}

	configured := w.config.Excluded()
	copies := w.copiedRoots
	excluded := func(name string) bool { return configured(name) || slices.Contains(copies, name) }
	return repo.Options{
		Location:     location,
		Repositories: w.repositories(location),
		Stdin:        w.Stdin,
		Fetch:        w.fetcher(ctx),
		Clusters:     w.config.Builds(w.loaded),
		Exclude:      excluded,
		Cache:        w.builds,
		ArgoCD:       w.config.ArgoCD.Settings(),
	}
}

// Read returns the documents of paths as they are written.
func (w *Workspace) Read(paths []string) ([]*repo.Document, error) {
	return repo.Read(paths, repo.Options{Stdin: w.Stdin, Outside: w.DirFS, Logf: w.Logf})
}

// openRoot opens a directory that no link leads out of.
func (w *Workspace) openRoot(dir string) fs.FS {
	if w.Root != nil {
		if files, err := w.Root(dir); err == nil {
			return files
		}
	}
	return w.DirFS(dir)
}

// repositories returns what finds the files behind a Git URL.
func (w *Workspace) repositories(location repo.Location) *remote.Resolver {
	out := &remote.Resolver{Own: w.describe(location.Root, nil), Git: w.Git}
	out.Own.Change = w.change
	// A pipeline checks out a commit, and names the branch that it is on or is merged into.
	for _, name := range []string{"GITHUB_BASE_REF", "GITHUB_REF_NAME", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME", "CI_COMMIT_BRANCH", "CI_DEFAULT_BRANCH", "PORTCULLIS_BRANCH"} {
		if branch, set := w.Lookup(name); set {
			out.Own.Branches = append(out.Own.Branches, queuedFor(branch))
			isOwnBranch := name == "GITHUB_REF_NAME" || name == "CI_COMMIT_BRANCH"
			if !isOwnBranch && branch != "" {
				out.Own.Targets = append(out.Own.Targets, branch)
			}
		}
	}

	if w.baseBranch != "" {
		out.Own.Branches = append(out.Own.Branches, w.baseBranch)
	}
	if w.baseBranch != "" && w.Base != "HEAD" {
		out.Own.Targets = append(out.Own.Targets, w.baseBranch)
	}

	for _, url := range slices.Sorted(maps.Keys(w.checkouts)) {
		if dir := filepath.Clean(w.checkouts[url]); dir == location.Root {
			out.Own.URLs = append(out.Own.URLs, url)
		} else {
			other := w.describe(dir, w.openRoot(dir))
			other.URLs = []string{url}
			out.Others = append(out.Others, other)
		}
	}

	return out
}

func (w *Workspace) describe(dir string, files fs.FS) remote.Checkout {
	checkout := remote.Describe(dir, files, w.DirFS)
	if checkout.Reftable && w.Branches != nil {
		checkout.Branches = w.Branches(dir)
	}
	return checkout
}

// queuedFor returns the target of a temporary branch of GitHub's merge queue, and any other branch as it is.
func queuedFor(branch string) string {
	if queued, found := strings.CutPrefix(branch, "gh-readonly-queue/"); found {
		return path.Dir(queued)
	}
	return branch
}

func unreadable(d *repo.Document) error {
	return fmt.Errorf("%s:%d: %s", d.Problem.File, d.Problem.Position.Line, d.Problem.Text())
}
