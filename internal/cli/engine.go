package cli

import (
	"cmp"
	"context"
	"io/fs"

	harborv1alpha1 "github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/config"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// load reads the paths from the work tree.
func (c *command) load(ctx context.Context, paths []string) (*repo.Snapshot, error) {
	if err := c.configure(paths); err != nil {
		return nil, err
	}
	options := c.repoOptions(ctx, paths)
	if options.Outside = c.DirFS; c.focus == nil { // What is skipped elsewhere does not concern named files.
		options.Logf = c.logf
	}
	snapshot, err := repo.Load(ctx, c.openRoot(options.Root), paths, options)
	for _, p := range paths {
		if name, ok := options.Inside(p); err == nil && ok && build.IsChart(snapshot.Files, name) && !gitops.InstallsCharts(snapshot.Files, name) {
			c.logf("skipped %q: it is a chart, which is checked with the releases that install it", p)
		}
	}
	return snapshot, err
}

// loadFrom reads the paths from other files of the same repository, such as those of a Git revision.
func (c *command) loadFrom(ctx context.Context, files fs.FS, paths []string) (*repo.Snapshot, error) {
	return repo.Load(ctx, files, paths, c.repoOptions(ctx, paths))
}

func (c *command) locate(paths []string) repo.Location {
	location := repo.Find(paths, c.WorkingDir, c.DirFS)
	location.Root = cmp.Or(c.rootDir, location.Root)
	return location
}

func (c *command) repoOptions(ctx context.Context, paths []string) repo.Options {
	location := c.locate(paths)
	c.loaded = nil
	for _, p := range paths {
		if name, inside := location.Inside(p); inside {
			c.loaded = append(c.loaded, name)
		}
	}
	return repo.Options{
		Location: location, Repositories: c.repositories(ctx, location), Stdin: c.Stdin, Fetch: c.fetcher(ctx),
		Clusters: c.config.Builds(c.loaded), Exclude: c.config.Excluded(),
	}
}

// read returns the documents of paths as they are written.
func (c *command) read(paths []string) ([]*repo.Document, error) {
	return repo.Read(paths, repo.Options{Stdin: c.Stdin, Outside: c.DirFS, Logf: c.logf})
}

// openRoot opens a directory that no link leads out of.
func (c *command) openRoot(dir string) fs.FS {
	if c.Root != nil {
		if files, err := c.Root(dir); err == nil {
			return files
		}
	}
	return c.DirFS(dir)
}

// checkers returns those of this build. They keep parsed charts, so all runs of a command share them.
func (c *command) checkers(ctx context.Context) lint.Checkers {
	if c.wired == nil {
		harbor := lint.Admitted(harborv1alpha1.Kinds(), rules.NewReviewer, crd.Harbor, "ClusterHarborConnection")
		releases := c.gitopsChecker(ctx)
		releases.Cache = c.releaseCache()
		c.wired = append(c.gitlabCheckers(), harbor, policyChecker(), releases)
	}
	return c.wired
}

// lintOptions returns what validate checks a snapshot with.
func (c *command) lintOptions(ctx context.Context, snapshot *repo.Snapshot) (lint.Options, error) {
	options := lint.Options{Checkers: c.checkers(ctx), Cluster: c.target, NoRender: c.noRender, Roots: c.config.Roots(c.loaded)}
	options.Steps = append(options.Steps, lint.Written)
	if err := c.addObjectChecks(&options); err != nil {
		return options, err
	}
	err := c.addPolicies(snapshot, &options)
	return options, err
}

// target returns what is known about the API server of a cluster. Flags win over the configuration.
func (c *command) target(cluster string) lint.Target {
	kubeVersion, apiVersions := cmp.Or(c.config, &config.Config{}).Target(cluster)
	if c.kubeVersionSet {
		kubeVersion = c.kubeVersion
	}
	if len(c.apiVersions) > 0 {
		apiVersions = c.apiVersions
	}
	target := lint.NewTarget(cmp.Or(kubeVersion, c.kubeVersion), apiVersions)
	target.KubeVersionAssumed = kubeVersion == ""
	return target
}
