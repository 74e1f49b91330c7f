package workspace

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/checks"
	"github.com/portcullis-operator/portcullis/internal/lint/config"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Validate checks the paths. With a Base it returns only the findings that are new.
func (w *Workspace) Validate(ctx context.Context, paths []string) (*lint.Result, error) {
	if w.Base != "" {
		return w.lintChange(ctx, paths)
	}

	defer w.cache.Save()
	snapshot, focus, err := w.loadWithUsers(ctx, paths)
	if err != nil {
		return nil, err
	}

	options, err := w.lintOptions(ctx, snapshot)
	if err != nil {
		return nil, err
	}
	if w.Progress != nil {
		options.Progress = func() { w.Progress(len(snapshot.Documents)) }
	}

	options.Overview = w.isOverview()
	result, err := withEitherKustomize(ctx, snapshot, options, func(snapshot *repo.Snapshot) (*lint.Result, error) {
		return fleet.New(snapshot, options).CheckPart(ctx, w.Shard, focus)
	})
	if err == nil {
		w.repeatable = result.IsDeterministic()
		doubtInferred(result, !w.isOverview())
		w.applyConfig(result, snapshot, true)
	}

	return result, err
}

// isOverview reports whether the whole repository was loaded, rather than named paths.
func (w *Workspace) isOverview() bool { return w.focus == nil && slices.Contains(w.loaded, ".") }

// Releases checks the paths and keeps the chart, the values and the objects of each release.
// Namespace, unless it is empty, is that of the GitLab resources which name none.
func (w *Workspace) Releases(ctx context.Context, paths []string, namespace string) (*lint.Result, error) {
	snapshot, err := w.load(ctx, paths)
	if err != nil {
		return nil, err
	}

	options := lint.Options{
		Checkers: w.Checkers(ctx),
		Cluster:  w.targets(snapshot),
		NoRender: w.NoRender,
		Keep:     true,
		Roots:    w.config.Roots(w.loaded),
	}
	result, err := withEitherKustomize(ctx, snapshot, options, func(snapshot *repo.Snapshot) (*lint.Result, error) {
		if namespace != "" {
			snapshot.SetNamespace(namespace)
		}
		return fleet.Run(ctx, snapshot, options)
	})
	if err == nil {
		w.applyConfig(result, snapshot, false)
	}

	return result, err
}

// Kind checks the resources of one GitLab kind in the paths, and the documents that cannot be read.
func (w *Workspace) Kind(
	ctx context.Context,
	paths []string,
	kind string,
	checkers lint.Checkers,
) (*repo.Snapshot, *lint.Result, error) {
	snapshot, err := w.load(ctx, paths)
	if err != nil {
		return nil, nil, err
	}

	documents := []*repo.Document{}
	for _, d := range snapshot.Documents {
		ofGitLab := d.GetAPIVersion() == "" || repo.GroupOf(d.GetAPIVersion()) == repo.GroupApps
		if d.Problem != nil || (d.GetKind() == kind && ofGitLab) {
			documents = append(documents, d)
		}
	}

	result, err := fleet.Run(ctx, snapshot, lint.Options{Checkers: checkers, Cluster: w.Target, Documents: documents})
	if err == nil && len(result.Entries) == 0 {
		err = fmt.Errorf("no %s found in %s", kind, strings.Join(paths, ", "))
	}

	return snapshot, result, err
}

// Checkers returns those of this build. They keep parsed charts, so all runs of a command share them.
func (w *Workspace) Checkers(ctx context.Context) lint.Checkers {
	if w.wired == nil {
		releases := w.gitopsChecker(ctx)
		releases.Cache = w.releases
		w.wired = append(w.operators(w), policyChecker(), releases)
	}
	return w.wired
}

// lintOptions returns what validate checks a snapshot with.
func (w *Workspace) lintOptions(ctx context.Context, snapshot *repo.Snapshot) (lint.Options, error) {
	options := lint.Options{
		Checkers: w.Checkers(ctx),
		Cluster:  w.targets(snapshot),
		NoRender: w.NoRender,
		Roots:    w.config.Roots(w.loaded),
	}
	options.Checks = checks.All()
	options.Cache = w.cache
	if err := w.addCRDs(&options); err != nil {
		return options, err
	}
	err := w.addPolicies(snapshot, &options)
	return options, err
}

// targets adds to Target what the manifests of a snapshot install.
func (w *Workspace) targets(snapshot *repo.Snapshot) func(cluster string) lint.Target {
	return fleet.WithInstalledAPIs(snapshot, fleet.WithFlux(snapshot, w.Target))
}

// Target returns what is known about the API server of a cluster. Flags win over the configuration.
func (w *Workspace) Target(cluster string) lint.Target {
	kubeVersion, apiVersions := cmp.Or(w.config, &config.Config{}).Target(cluster)
	if w.KubeVersionSet {
		kubeVersion = w.KubeVersion
	}
	if len(w.APIVersions) > 0 {
		apiVersions = w.APIVersions
	}

	version := cmp.Or(kubeVersion, w.KubeVersion)
	target := memo.Shared(w.cache, "target", memo.Sum(version, apiVersions), func() (lint.Target, bool) {
		return lint.NewTarget(version, apiVersions), true
	})
	target.KubeVersionAssumed = kubeVersion == ""
	target.Flux = cmp.Or(w.config, &config.Config{}).Flux(cluster)
	target.Providers = cmp.Or(w.config, &config.Config{}).ProvidersOf(cluster)
	return target
}
