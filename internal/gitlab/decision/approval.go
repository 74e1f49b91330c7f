package decision

import (
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

// Approval holds the facts that decide whether the next hop waits for the user's approval.
// The webhook asks it too, so that its warning agrees with the reconciler.
type Approval struct {
	// Core is the resource. Its status has the running version.
	Core *v2alpha1.GitLabCore
	// Version is the chart version of the hop.
	Version string
	// ExternalGitaly is true if the instance uses a Gitaly or Praefect outside the release.
	ExternalGitaly bool
}

// Awaited reports whether the hop needs an approval, and does not have it yet.
func (a Approval) Awaited() bool {
	spec := a.Core.Spec.Upgrade
	required := spec != nil && spec.RequireApproval
	if !required && !a.needsGitalyUpgrade() {
		return false
	}

	approvedVersions := AnnotationEntries(a.Core, v2alpha1.AnnotationApproveUpgrade)
	return !slices.Contains(approvedVersions, a.Version)
}

// needsGitalyUpgrade reports whether the user has to upgrade an external Gitaly to the new minor version first.
func (a Approval) needsGitalyUpgrade() bool {
	spec := a.Core.Spec.Upgrade
	keptAhead := spec != nil && spec.ExternalGitalyKeptAhead
	return a.ExternalGitaly && !keptAhead && !version.LaterPatch(a.Version, a.Core.Status.Version)
}
