package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
)

// checkExternalGitaly warns when a GitLabCore follows new minor versions but uses a Gitaly server outside its release.
// Gitaly must be upgraded before GitLab, and the operator cannot upgrade an external server.
func checkExternalGitaly(_ context.Context, s *subject) ([]finding.Fault, error) {
	core := s.core()
	if core == nil || !followsNewMinors(core.Spec.Version) || isGitalyUpgradedByUser(core.Spec.Upgrade) {
		return nil, nil
	}

	alreadyReported := hasCode(s.faultsByCheck[changeCheck], finding.ExternalGitalyNotUpgraded)
	if alreadyReported || !gitlabchart.HasExternalGitaly(s.plan.Revision().Settings) {
		return nil, nil
	}

	return []finding.Fault{{
		Severity: finding.Warning,
		Code:     finding.ExternalGitalyNotUpgraded,
		Field:    "spec.version.type",
		Message: "a Gitaly outside the release must be upgraded before GitLab, " +
			"so an upgrade to a new minor does not begin automatically",
		Remedy: "set spec.upgrade.requireApproval: true, and approve each upgrade after you have upgraded Gitaly",
		Fixes: []finding.Fix{
			{Do: "use type Patch, which stays on one minor"},
			gitlabchart.GitalyKeptAheadFix(),
		},
	}}, nil
}

// followsNewMinors reports whether the version type moves to a new minor without an edit, as Latest does.
func followsNewMinors(spec v2alpha1.VersionSpec) bool {
	return spec.Type != v2alpha1.VersionStatic && spec.Type != v2alpha1.VersionPatch
}

// isGitalyUpgradedByUser reports whether the user keeps Gitaly ahead, or can upgrade it before approving an upgrade.
func isGitalyUpgradedByUser(upgrade *v2alpha1.Upgrade) bool {
	if upgrade == nil {
		return false
	}
	return upgrade.ExternalGitalyKeptAhead || upgrade.RequireApproval
}
