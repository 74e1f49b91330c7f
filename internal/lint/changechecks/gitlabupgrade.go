package changechecks

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// gitLabUpgrades runs the rules of GitLab's chart on each changed release. The review of a GitLabCore does so itself.
func gitLabUpgrades(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Head.Releases {
		if u := c.Upgrades[r]; u != nil {
			for _, f := range gitLabFaults(u) {
				out = append(out, atGitLabEdit(u, f))
			}
		}
	}
	return out
}

func gitLabFaults(u *compare.Upgrade) []finding.Fault {
	in, isGitLab := u.After.GitLabInput()
	old, wasGitLab := u.Before.GitLabInput()
	if !isGitLab || !wasGitLab {
		return nil
	}

	reported := gitlabchart.Check(in, gitlabchart.OfVersions) // By the check of the new revision.
	in.Surroundings = lint.GitLabSurroundings(u.After.Entry, u.After.Resource.Side.Entries)
	in.Previous = old.Current.AsPrevious()
	if u.Before.Key != u.After.Key { // Another release, whose servers have other names.
		in.Previous.Objects = func() ([]*unstructured.Unstructured, error) { return nil, nil }
	}

	stages := []gitlabchart.Stage{gitlabchart.OfVersions, gitlabchart.OfChange}
	if versioning.Older(old.Current.Version, in.Current.Version) {
		stages = append(stages, gitlabchart.OfUpgrade)
	}

	faults := slices.DeleteFunc(gitlabchart.Check(in, stages...), func(f finding.Fault) bool {
		return slices.ContainsFunc(reported, f.Equal)
	})
	if !u.After.Entry.UsesGuessedValues() {
		return faults
	}

	why := finding.Unless("the root chart is installed with other values")
	_, pinned := in.Current.Migrates()
	lowersVersion := pinned || versioning.Older(in.Current.Version, old.Current.Version)
	return finding.Soften(faults, why, func(f finding.Fault) bool {
		certain := f.Code == finding.UpgradePathBroken || (f.Code == finding.VersionDowngrade && lowersVersion)
		return !certain
	})
}

// atGitLabEdit puts a finding that a version causes at the edit of that version.
func atGitLabEdit(u *compare.Upgrade, f finding.Fault) Finding {
	out := Finding{Fault: f, Entry: u.After.Entry}.covering(u.After.Resource)
	if f.Code == finding.VersionDowngrade {
		out.FormerCode = finding.ChartDowngrade
	}

	pin := values.Path{"global", "gitlabVersion"}
	switch {
	case f.Transition || f.Code == finding.NotCompared:
	case len(u.Bumps()) == 0 && u.After.Effective.SetAnywhere(pin):
		out.Fault = f.At(u.After.Effective.Origin(pin))
		out.Transition = true
	default:
		out.At = new(u.ChartEdit("", diff.Field{}))
	}

	return out
}
