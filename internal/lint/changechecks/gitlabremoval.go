package changechecks

import (
	"context"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reportRemovedGitLabs reports each GitLab that the change uninstalls. Its claims and keys usually stay, so no other
// finding says that it stops.
func reportRemovedGitLabs(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, release := range comparison.Base.Releases {
		if release.HasSameInputs && release.Resource.Deletion() == nil {
			continue
		}
		if !isGitLabCore(release) && !rendersGitLab(release) {
			continue
		}

		deletion := uninstallOf(release)
		if deletion == nil || isReplacedByGitLab(comparison, release) {
			continue
		}

		resource := release.Resource
		edit, reason := explainDeletion(ctx, comparison, resource, deletion)
		fault := finding.Fault{
			Code:    finding.GitLabRemoved,
			Message: "the GitLab of " + resource.String() + " stops for all its users: " + reason,
			Remedy:  adviceRevert,
		}
		if setting := resource.KeepSetting(); deletion.Trigger == resource && setting.Exists() {
			fault = fault.WithFix(fixWithSteps("to keep it running", keepSettingStep("first deploy", setting)))
		}

		findings = append(findings, deletionFinding(comparison, resource, edit, fault, deletion, compare.Certainty{}))
	}

	return findings
}

// uninstallOf returns the deletion that takes all Deployments from a release of the base, or nil.
// A reinstall does not count, because GitLab comes back, and the rules for its chart judge the new release.
func uninstallOf(release *compare.ReleaseNode) *compare.Deletion {
	if isGitLabCore(release) {
		deletion := release.Resource.Deletion()
		if deletion == nil || deletion.OrphansDependentsOf(release.Resource) {
			return nil
		}
		return deletion
	}

	var deletion *compare.Deletion
	for _, node := range release.Objects {
		if node.GetKind() != "Deployment" || node.Role != deploy.Regular {
			continue
		}

		deletion = node.Deletion()
		if deletion == nil || deletion.ReinstallField != "" {
			return nil
		}
	}

	// Another release name also replaces every Deployment.
	if rendersGitLab(release.InOtherRevision) && release.Resource.Deletion() == nil {
		return nil
	}

	return deletion
}

// isReplacedByGitLab reports whether the change adds a GitLab of the same kind and with the same hostnames, as a
// rename does. checkRenamedGitLabs then decides whether the new GitLab finds the data.
// A resource with the same release name is no replacement, because the removal of the old one uninstalls that release.
func isReplacedByGitLab(comparison *compare.Comparison, removed *compare.ReleaseNode) bool {
	hostsOf := func(release *compare.ReleaseNode) any {
		return values.At(release.Effective.Values(), "global", "hosts")
	}

	return slices.ContainsFunc(comparison.Head.Releases, func(added *compare.ReleaseNode) bool {
		isSameKind := added.Resource.Kind == removed.Resource.Kind
		if added.InOtherRevision != nil || !isSameKind || added.Key == removed.Key || !rendersGitLab(added) {
			return false
		}

		return added.Resource.SharesAPIServer(removed.Resource) && reflect.DeepEqual(hostsOf(added), hostsOf(removed))
	})
}
