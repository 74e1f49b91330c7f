package admit

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
)

// checkExternalGitaly warns of a version type that follows minors, while nothing upgrades a Gitaly outside the release.
func checkExternalGitaly(_ context.Context, s *subject) ([]finding.Fault, error) {
	core := s.core()
	if core == nil || core.Spec.Version.Type == v2alpha1.VersionStatic ||
		core.Spec.Version.Type == v2alpha1.VersionPatch {
		return nil, nil
	}

	upgrade := core.Spec.Upgrade
	planned := upgrade != nil && (upgrade.ExternalGitalyKeptAhead || upgrade.RequireApproval)
	reported := slices.ContainsFunc(s.found[changeCheck], func(f finding.Fault) bool {
		return f.Code == finding.ExternalGitalyNotUpgraded
	})
	if planned || reported || !gitlabchart.HasExternalGitaly(s.plan.Revision().Settings) {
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
