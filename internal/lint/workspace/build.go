package workspace

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Build returns everything that the named clusters get from the paths, or that all of them get if none is named.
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

	var built *lint.Built
	_, err = withEitherKustomize(ctx, snapshot, options, func(snapshot *repo.Snapshot) (*lint.Result, error) {
		built, err = fleet.Build(ctx, snapshot, options, clusters)
		if err != nil {
			return nil, err
		}
		return built.Result, nil
	})
	if err != nil {
		return nil, err
	}

	// An ignore accepts a finding. It must not hide that objects are missing from the output.
	absent := map[*lint.Entry][]lint.Finding{}
	for _, e := range built.Result.Entries {
		if e.HasUnknownObjects() {
			absent[e], e.Findings = e.Findings, nil
		}
	}

	w.applyConfig(built.Result, snapshot, false)
	for e, findings := range absent {
		e.Findings = findings
	}

	return built, nil
}
