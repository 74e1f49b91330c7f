package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkFirstSyncs warns when a change adds an Argo CD Application that installs GitLab with its upgrade check.
// Helm runs that hook only in an upgrade, but Argo CD also runs it in the first sync.
func checkFirstSyncs(_ context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range comparison.Changes {
		hook := change.After
		isAddedByRelease := change.Before == nil && hook.Release != nil
		if !isAddedByRelease || !gitlabchart.IsUpgradeCheck(hook.Unstructured) {
			continue
		}
		if !hook.Hook().OnInstall || !belongsToNewApplication(hook) || isInstalledInBase(comparison, hook) {
			continue
		}

		input, isGitLab := hook.Release.GitLabInput()
		if !isGitLab {
			continue
		}
		for _, fault := range gitlabchart.CheckFirstSync(input) {
			findings = append(findings, Finding{Fault: fault, Entry: hook.Release.Entry})
		}
	}

	return findings
}

// belongsToNewApplication reports whether the change adds the nearest Application among the owners of an object.
func belongsToNewApplication(node *compare.Node) bool {
	for owner := range node.SelfAndOwners() {
		if argocd.IsOwner(owner.Kind) {
			return owner.InOtherRevision == nil
		}
	}
	return false
}

// isInstalledInBase reports whether the base installs the release of a hook through another resource, such as
// a HelmRelease or an Application with another name.
func isInstalledInBase(comparison *compare.Comparison, hook *compare.Node) bool {
	key := hook.Release.Key
	return slices.ContainsFunc(comparison.Base.Releases, func(old *compare.ReleaseNode) bool {
		if old.Key.Name != key.Name || old.Key.Namespace != key.Namespace {
			return false
		}

		// A removed release has moved here. A release that stays may be the GitLab of another cluster.
		isRemoved := old.InOtherRevision == nil
		return isRemoved || slices.ContainsFunc(old.Objects, hook.SharesAPIServer)
	})
}
