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
		return w.validateChange(ctx, paths)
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
	options.Overview = w.isOverview()
	if w.Progress != nil {
		options.Progress = func() { w.Progress(len(snapshot.Documents)) }
	}

	result, err := withEitherKustomize(ctx, snapshot, options, func(snapshot *repo.Snapshot) (*lint.Result, error) {
		if w.Namespace != "" {
			snapshot.SetNamespace(w.Namespace)
		}
		return fleet.New(snapshot, options).CheckPart(ctx, w.Shard, focus)
	})
	if err != nil {
		return nil, err
	}

	w.repeatable = result.IsDeterministic()
	lowerInferredErrors(result, !w.isOverview())
	w.applyConfigToFullCheck(result, snapshot)
	return result, nil
}

// isOverview reports whether the user has asked about the whole repository, and not about particular paths.
func (w *Workspace) isOverview() bool { return w.focus == nil && slices.Contains(w.loaded, ".") }

// Releases checks the paths, and keeps the chart, the values and the objects of each release in the result.
func (w *Workspace) Releases(ctx context.Context, paths []string) (*lint.Result, error) {
	snapshot, err := w.load(ctx, paths)
	if err != nil {
		return nil, err
	}

	options := w.renderOptions(ctx, snapshot)
	options.Keep = true

	result, err := withEitherKustomize(ctx, snapshot, options, func(snapshot *repo.Snapshot) (*lint.Result, error) {
		if w.Namespace != "" {
			snapshot.SetNamespace(w.Namespace)
		}
		return fleet.Run(ctx, snapshot, options)
	})
	if err != nil {
		return nil, err
	}

	w.applyConfig(result, snapshot)
	return result, nil
}

// Kind checks only the resources of one GitLab kind, for the plan commands. Documents that cannot be parsed are
// reported too, because they may be of that kind.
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

	selected := []*repo.Document{} // Nil would select all documents.
	for _, document := range snapshot.Documents {
		if document.Problem != nil || isGitLabResource(document, kind) {
			selected = append(selected, document)
		}
	}

	result, err := fleet.Run(ctx, snapshot, lint.Options{Checkers: checkers, Cluster: w.Target, Documents: selected})
	if err != nil {
		return nil, nil, err
	}
	if len(result.Entries) == 0 {
		return nil, nil, fmt.Errorf("no %s found in %s", kind, strings.Join(paths, ", "))
	}
	return snapshot, result, nil
}

// isGitLabResource also accepts a resource without an apiVersion, so that this mistake is reported.
func isGitLabResource(document *repo.Document, kind string) bool {
	if document.GetKind() != kind {
		return false
	}

	apiVersion := document.GetAPIVersion()
	return apiVersion == "" || repo.GroupOf(apiVersion) == repo.GroupApps
}

// Checkers returns the checkers of all kinds that this program supports. They cache parsed charts, so they are
// created once for each command.
func (w *Workspace) Checkers(ctx context.Context) lint.Checkers {
	if w.checkers == nil {
		releases := w.gitopsChecker(ctx)
		releases.Cache = w.releases
		w.checkers = append(w.operators(w), policyChecker(), releases)
	}
	return w.checkers
}

// renderOptions returns the options that are needed to render the releases of a snapshot.
func (w *Workspace) renderOptions(ctx context.Context, snapshot *repo.Snapshot) lint.Options {
	return lint.Options{
		Checkers: w.Checkers(ctx),
		Cluster:  w.targets(snapshot),
		NoRender: w.NoRender,
		Roots:    w.config.Roots(w.loaded),
	}
}

// lintOptions returns the options for a full check, which adds the cluster-wide checks, the CRDs and the policies.
func (w *Workspace) lintOptions(ctx context.Context, snapshot *repo.Snapshot) (lint.Options, error) {
	options := w.renderOptions(ctx, snapshot)
	options.Checks = checks.All()
	options.Config = w.config
	options.Cache = w.cache

	if err := w.addCRDs(&options); err != nil {
		return lint.Options{}, err
	}
	if err := w.addPolicies(snapshot, &options); err != nil {
		return lint.Options{}, err
	}
	return options, nil
}

// targets is like Target, but also knows the APIs and the version of Flux that the snapshot's manifests install.
func (w *Workspace) targets(snapshot *repo.Snapshot) func(cluster string) lint.Target {
	return fleet.WithInstalledAPIs(snapshot, fleet.WithFlux(snapshot, w.Target))
}

// Target describes a cluster by the flags and the configuration: its Kubernetes version, its APIs and its version of
// Flux. Flags take precedence.
func (w *Workspace) Target(cluster string) lint.Target {
	configuration := w.config
	if configuration == nil {
		configuration = &config.Config{}
	}

	declaredVersion, apiVersions := configuration.Target(cluster)
	if w.KubeVersionSet {
		declaredVersion = w.KubeVersion
	}
	if len(w.APIVersions) > 0 {
		apiVersions = w.APIVersions
	}

	// Most clusters have the same version and APIs, and can share this part.
	version := cmp.Or(declaredVersion, w.KubeVersion)
	target := memo.Shared(w.cache, "target", memo.Sum(version, apiVersions), func() (lint.Target, bool) {
		return lint.NewTarget(version, apiVersions), true
	})

	target.KubeVersionAssumed = declaredVersion == ""
	target.Flux = configuration.Flux(cluster)
	target.Providers = configuration.ProvidersOf(cluster)
	return target
}
