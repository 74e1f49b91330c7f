package workspace

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Build returns every object that the paths deploy to the named clusters. Without names, it covers all clusters.
func (w *Workspace) Build(ctx context.Context, paths, clusters []string) (*lint.Built, error) {
	defer w.cache.Save()

	snapshot, err := w.load(ctx, paths, clusters...)
	if err != nil {
		return nil, err
	}
	options, err := w.lintOptions(ctx, snapshot)
	if err != nil {
		return nil, err
	}

	// The build may be repeated with an older Kustomize. The last result counts.
	var built *lint.Built
	buildSnapshot := func(snapshot *repo.Snapshot) (*lint.Result, error) {
		built, err = fleet.Build(ctx, snapshot, options, clusters)
		if err != nil {
			return nil, err
		}
		return built.Result, nil
	}
	if _, err := withEitherKustomize(ctx, snapshot, options, buildSnapshot); err != nil {
		return nil, err
	}

	w.applyConfigToBuild(built.Result, snapshot)
	return built, nil
}

// applyConfigToBuild applies the user's ignores, except to the resources whose objects are missing from the build.
// An ignore must not make an incomplete output look complete.
func (w *Workspace) applyConfigToBuild(result *lint.Result, snapshot *repo.Snapshot) {
	setAside := map[*lint.Entry][]lint.Finding{}
	for _, entry := range result.Entries {
		if entry.HasUnknownObjects() {
			setAside[entry] = entry.Findings
			entry.Findings = nil
		}
	}

	w.applyConfig(result, snapshot)

	for entry, findings := range setAside {
		entry.Findings = findings
	}
}
