package workspace

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/changechecks"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// withEitherKustomize runs a check, and repeats it if Kustomize 5.7 builds an overlay that 5.8
// refuses and the files allow both.
func withEitherKustomize(
	ctx context.Context,
	snapshot *repo.Snapshot,
	options lint.Options,
	check func(*repo.Snapshot) (*lint.Result, error),
) (*lint.Result, error) {
	result, err := check(snapshot)
	if err != nil {
		return nil, err
	}
	older, roots, err := fleet.WithKustomize57(ctx, snapshot, options, fleet.RefusedOverlays(result.Entries))
	if err != nil || len(roots) == 0 {
		return result, err
	}
	result, err = check(older)
	if err == nil {
		noteKustomize57(result, roots)
	}
	return result, err
}

// compareWithEitherKustomize is withEitherKustomize for a change. Where it can, it builds an
// overlay of both revisions with one version.
func compareWithEitherKustomize(
	ctx context.Context,
	base, head compare.Revision,
	earlier *history,
) (*compare.Comparison, error) {
	run := func() (*compare.Comparison, error) {
		base.Snapshot.SetNextRevision(head.Snapshot)
		base.Snapshot.ShareSecrets(head.Snapshot)
		return changechecks.Run(ctx, base, head, earlier.revisions(ctx), earlier.charts(ctx))
	}
	comparison, err := run()
	if err != nil {
		return nil, err
	}

	refused := fleet.RefusedOverlays(slices.Concat(comparison.Base.Entries, comparison.Head.Entries))
	var before, after []string
	base.Snapshot, before, err = fleet.WithKustomize57(ctx, base.Snapshot, base.Options, refused)
	if err != nil {
		return nil, err
	}

	head.Snapshot, after, err = fleet.WithKustomize57(ctx, head.Snapshot, head.Options, refused)
	if err != nil || len(before)+len(after) == 0 {
		return comparison, err
	}

	comparison, err = run()
	if err == nil && len(after) > 0 {
		noteKustomize57(comparison.Result, after)
	}

	return comparison, err
}

func noteKustomize57(result *lint.Result, roots []string) {
	const listed = 3
	result.Notes = append(result.Notes, "built with Kustomize 5.7, since 5.8 (Argo CD 3.3 and later) refuses it: "+
		finding.List(roots, listed)+"; set argocd.version in .portcullis.yaml to choose")
}
