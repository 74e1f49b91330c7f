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

// load reads the paths from the work tree. clusters are the names that the user has asked for, if any.
//
// A root is an Application that nothing else applies. A file that only repeats another root, such as a backup, would
// count as a second cluster. If there is such a copy, the paths are loaded again without it.
func (w *Workspace) load(ctx context.Context, paths []string, clusters ...string) (*repo.Snapshot, error) {
	snapshot, err := w.loadAll(ctx, paths)
	if err != nil {
		return nil, err
	}

	// A comparison finds the copies for both revisions together, and standard input cannot be read again.
	if w.Base != "" || slices.Contains(paths, "-") {
		return snapshot, nil
	}

	isWanted := func(root repo.RootFile) bool { return w.isWantedRoot(root, clusters) }
	copies := slices.DeleteFunc(snapshot.RepeatedRoots(), isWanted)
	if len(copies) == 0 {
		return snapshot, nil
	}

	if w.focus == nil {
		w.Logf("skipped %q: it is a copy of another root; if a cluster gets it, list it under clusters (%d in all)",
			snapshot.DisplayPath(copies[0].Name), len(copies))
	}
	return w.reloadWithout(ctx, paths, copies)
}

// isWantedRoot reports whether the user has named a root's file, or the cluster that is named after that file.
func (w *Workspace) isWantedRoot(root repo.RootFile, clusters []string) bool {
	if slices.Contains(w.loaded, root.Name) || lint.IsAtOrBelow(root.Name, w.focus...) {
		return true
	}

	// A cluster with any other name also exists without this file.
	namesItsCluster := root.Cluster != "" && strings.Contains(root.Name, root.Cluster)
	if !namesItsCluster {
		return false
	}
	return slices.Contains(clusters, root.Cluster) || w.config.NamesCluster(root.Cluster)
}

// reloadWithout loads the paths a second time, without the copies and without repeating the log.
func (w *Workspace) reloadWithout(ctx context.Context, paths []string, copies []repo.RootFile) (*repo.Snapshot, error) {
	originalLogf := w.Logf
	defer func() {
		w.Logf = originalLogf
		w.copiedRoots = nil
	}()

	w.Logf = discardLog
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
	options.Ignored = w.ignoredByGit(options.Location)
	if w.focus == nil { // With a focus, the log would be about files that the user has not named.
		options.Logf = w.Logf
	}

	snapshot, err := repo.Load(ctx, w.openRoot(options.Root), paths, options)
	if err != nil {
		return nil, err
	}

	for _, argument := range paths {
		name, inside := options.Inside(argument)
		if inside && build.IsChart(snapshot.Files, name) && !gitops.InstallsCharts(snapshot.Files, name) {
			w.Logf("skipped %q: it is a chart, which is checked with the releases that install it", argument)
		}
	}
	return w.followRendered(ctx, snapshot)
}

// followRendered completes a snapshot with the parts that need Helm: the sources of the Applications that charts
// render, and the helmCharts of overlays.
func (w *Workspace) followRendered(ctx context.Context, snapshot *repo.Snapshot) (*repo.Snapshot, error) {
	options := w.renderOptions(ctx, snapshot)
	options.Cache = w.cache

	snapshot, err := fleet.FollowRendered(ctx, snapshot, options)
	if err != nil {
		return nil, err
	}
	return fleet.InflateCharts(ctx, snapshot, options)
}

// keepFormerRoots reloads the head with the base's roots, if the head no longer shows which paths those roots read.
func (w *Workspace) keepFormerRoots(ctx context.Context, head *compare.Revision, base compare.Revision) error {
	reloaded, err := head.Snapshot.WithRootsOf(ctx, base.Snapshot)
	if reloaded == nil {
		return err // Without an error, no reload is needed.
	}

	head.Snapshot, err = w.followRendered(ctx, reloaded)
	if err != nil {
		return err
	}
	head.Options, err = w.lintOptions(ctx, head.Snapshot)
	return err
}

// ignoredByGit returns the files and folders that Git ignores, and that no cluster will therefore get.
// A path that the user has named is checked anyway.
func (w *Workspace) ignoredByGit(location repo.Location) []string {
	if !w.isGitCheckout(location.Root) || w.Ignored == nil {
		return nil
	}

	named := slices.Concat(w.loaded, w.focus)
	containsNamedPath := func(ignored string) bool {
		return slices.ContainsFunc(named, func(name string) bool { return lint.IsAtOrBelow(name, ignored) })
	}
	return slices.DeleteFunc(w.Ignored(location.Root), containsNamedPath)
}

// locate finds the repository that contains the paths.
func (w *Workspace) locate(paths []string) repo.Location {
	location := repo.Find(paths, w.WorkingDir, w.DirFS)
	location.Root = cmp.Or(w.rootDir, location.Root)
	return location
}

// repoOptions returns the options for loading the paths, and records their names in w.loaded.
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
		Repositories: w.newRepositoryResolver(location),
		Stdin:        w.Stdin,
		Fetch:        w.fetcher(ctx),
		Clusters:     w.config.Builds(w.loaded),
		Exclude:      excluded,
		Cache:        w.builds,
		ArgoCD:       w.config.ArgoCD.Settings(),
	}
}

// Read returns the documents in the paths as they are written, without building or rendering anything.
func (w *Workspace) Read(paths []string) ([]*repo.Document, error) {
	return repo.Read(paths, repo.Options{Stdin: w.Stdin, Outside: w.DirFS, Logf: w.Logf})
}

// openRoot opens a directory so that no link leads out of it. If that is not possible, it falls back on DirFS.
func (w *Workspace) openRoot(dir string) fs.FS {
	if w.Root != nil {
		if files, err := w.Root(dir); err == nil {
			return files
		}
	}
	return w.DirFS(dir)
}

// newRepositoryResolver returns the resolver that maps the Git URL of a source to files: to the work tree, to a
// configured checkout, or to a clone.
func (w *Workspace) newRepositoryResolver(location repo.Location) *remote.Resolver {
	resolver := &remote.Resolver{Own: w.describeCheckout(location.Root, nil), Git: w.Git}
	resolver.Own.Change = w.change
	w.addBranches(&resolver.Own)

	for _, url := range slices.Sorted(maps.Keys(w.checkouts)) {
		dir := filepath.Clean(w.checkouts[url])
		if dir == location.Root {
			resolver.Own.URLs = append(resolver.Own.URLs, url)
			continue
		}

		other := w.describeCheckout(dir, w.openRoot(dir))
		other.URLs = []string{url}
		resolver.Others = append(resolver.Others, other)
	}
	return resolver
}

// addBranches adds the branches that the work tree stands for. A pipeline checks out a bare commit, so only its
// variables name the commit's branch, and the target that it is merged into.
func (w *Workspace) addBranches(own *remote.Checkout) {
	variables := []struct {
		name     string
		isTarget bool
	}{
		{name: "GITHUB_BASE_REF", isTarget: true},
		{name: "GITHUB_REF_NAME"},
		{name: "CI_MERGE_REQUEST_TARGET_BRANCH_NAME", isTarget: true},
		{name: "CI_COMMIT_BRANCH"},
		{name: "CI_DEFAULT_BRANCH", isTarget: true},
		{name: "PORTCULLIS_BRANCH", isTarget: true},
	}
	for _, variable := range variables {
		branch, isSet := w.Lookup(variable.name)
		if !isSet {
			continue
		}

		own.Branches = append(own.Branches, mergeQueueTarget(branch))
		if variable.isTarget && branch != "" {
			own.Targets = append(own.Targets, branch)
		}
	}

	if w.baseBranch == "" {
		return
	}
	own.Branches = append(own.Branches, w.baseBranch)
	if w.Base != "HEAD" {
		own.Targets = append(own.Targets, w.baseBranch)
	}
}

// describeCheckout reads a checkout's remotes and branches from its files. For the reftable format, it has to ask Git.
func (w *Workspace) describeCheckout(dir string, files fs.FS) remote.Checkout {
	checkout := remote.Describe(dir, files, w.DirFS)
	if checkout.Reftable && w.Branches != nil {
		checkout.Branches = w.Branches(dir)
	}
	return checkout
}

// mergeQueueTarget turns a temporary branch of GitHub's merge queue, such as gh-readonly-queue/main/pr-7-abc, into its
// target. Any other branch is returned unchanged.
func mergeQueueTarget(branch string) string {
	if queued, found := strings.CutPrefix(branch, "gh-readonly-queue/"); found {
		return path.Dir(queued)
	}
	return branch
}

// unreadable returns the error for a document that could not be parsed.
func unreadable(d *repo.Document) error {
	return fmt.Errorf("%s:%d: %s", d.Problem.File, d.Problem.Position.Line, d.Problem.Text())
}
