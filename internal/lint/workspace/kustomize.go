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

// withEitherKustomize runs a check with Kustomize 5.8, and falls back on 5.7.
//
// Some overlays with Helm charts build only with 5.7. If the repository does not show which version its Argo CD has,
// such a failure is not certain. The check is then repeated with 5.7, and a note says so.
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

	refused := fleet.RefusedOverlays(result.Entries)
	rebuiltSnapshot, rebuiltOverlays, err := fleet.WithKustomize57(ctx, snapshot, options, refused)
	if err != nil {
		return nil, err
	}
	if len(rebuiltOverlays) == 0 {
		return result, nil
	}

	result, err = check(rebuiltSnapshot)
	if err != nil {
		return nil, err
	}
	noteKustomize57(result, rebuiltOverlays)
	return result, nil
}

// compareWithEitherKustomize is withEitherKustomize for two revisions. An overlay that 5.8 refuses in either revision
// is tried with 5.7 in both, so that the version of Kustomize does not show up as a change.
func compareWithEitherKustomize(
	ctx context.Context,
	base, head compare.Revision,
	earlier *history,
) (*compare.Comparison, error) {
	comparison, err := compareRevisions(ctx, base, head, earlier)
	if err != nil {
		return nil, err
	}

	refused := fleet.RefusedOverlays(slices.Concat(comparison.Base.Entries, comparison.Head.Entries))

	var rebuiltInBase, rebuiltInHead []string
	base.Snapshot, rebuiltInBase, err = fleet.WithKustomize57(ctx, base.Snapshot, base.Options, refused)
	if err != nil {
		return nil, err
	}
	head.Snapshot, rebuiltInHead, err = fleet.WithKustomize57(ctx, head.Snapshot, head.Options, refused)
	if err != nil {
		return nil, err
	}
	if len(rebuiltInBase) == 0 && len(rebuiltInHead) == 0 {
		return comparison, nil
	}

	comparison, err = compareRevisions(ctx, base, head, earlier)
	if err != nil {
		return nil, err
	}
	if len(rebuiltInHead) > 0 {
		noteKustomize57(comparison.Result, rebuiltInHead)
	}
	return comparison, nil
}

func compareRevisions(ctx context.Context, base, head compare.Revision, earlier *history) (*compare.Comparison, error) {
	base.Snapshot.SetNextRevision(head.Snapshot)
	base.Snapshot.ShareSecrets(head.Snapshot)
	return changechecks.Run(ctx, base, head, earlier.revisions(ctx), earlier.charts(ctx))
}

func noteKustomize57(result *lint.Result, overlays []string) {
	const maxListed = 3

	note := "built with Kustomize 5.7, since 5.8 (Argo CD 3.3 and later) refuses it: " +
		finding.List(overlays, maxListed) + "; set argocd.version in .portcullis.yaml to choose"
	result.Notes = append(result.Notes, note)
}
