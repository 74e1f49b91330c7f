package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// faultsCausedByChart returns the preventive errors that a release would not have with its old chart, as warnings.
// They replace the errors from the check of the new revision alone.
func faultsCausedByChart(ctx context.Context, upgrade *compare.Upgrade) []finding.Fault {
	release := upgrade.After
	hasPreventiveError := slices.ContainsFunc(release.Entry.Findings, lint.Finding.IsPreventiveError)
	if release.GitOps == nil || !hasPreventiveError || !upgrade.ChartChanged() {
		return nil
	}

	rendered, err := release.Rerender(ctx, upgrade.Before.Chart, release.Effective)
	if err != nil {
		return nil // New values that the old chart cannot take are an edit of their own.
	}

	withOldChart := *release.Release
	withOldChart.Check.Chart = upgrade.Before.Chart
	withOldChart.Rendered = rendered

	surroundings := lint.GitLabSurroundings(release.Entry, release.Resource.Side.Entries)
	faults := gitlabchart.LowerIfCausedByChart(
		gitLabStateFaults(release.Release, surroundings),
		gitLabStateFaults(&withOldChart, surroundings),
	)
	return slices.DeleteFunc(faults, func(fault finding.Fault) bool { return !fault.Preventive || fault.Lowered == "" })
}

// gitLabStateFaults runs the stages of the rules for GitLab's chart that have preventive errors.
func gitLabStateFaults(release *lint.Release, surroundings gitlabchart.Surroundings) []finding.Fault {
	input, isGitLab := release.GitLabInput()
	if !isGitLab {
		return nil
	}

	input.Surroundings = surroundings
	return gitlabchart.Check(input, gitlabchart.OfValues, gitlabchart.OfObjects, gitlabchart.OfSurroundings)
}
