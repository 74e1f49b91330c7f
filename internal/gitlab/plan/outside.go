package plan

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Merged returns the effective values of the plan that the inputs would give. They are empty where they cannot be derived.
func (in Inputs) Merged() values.Effective {
	layers, err := in.Resource.layers(in)
	if err != nil {
		return values.Merge()
	}
	return values.Merge(layers...)
}

// HasExternalGitaly reports whether values give GitLab a storage on a Gitaly or Praefect that the release does not run.
func HasExternalGitaly(e values.Effective) bool {
	external, _ := e.Lookup(values.Path{"global", "gitaly", "external"})
	if storages, _ := external.([]any); len(storages) > 0 {
		return true
	}
	host, found := e.Lookup(values.Path{"global", "gitaly", "host"})
	return found && host != nil && host != ""
}

// ExternalGitalyFaults warns of a GitLabCore that goes to a new minor, now or by itself, while nothing upgrades its Gitaly.
func (p *Plan) ExternalGitalyFaults() []finding.Fault {
	core, ok := p.Resource.(gitlabCore)
	if !ok || !HasExternalGitaly(p.Effective) {
		return nil
	}
	var spec v2alpha1.Upgrade
	if core.Spec.Upgrade != nil {
		spec = *core.Spec.Upgrade
	}
	running := version.GitLabMinor(core.Status.RanVersion())
	target := version.GitLabMinor(p.Target)
	followsMinors := core.Spec.Version.Type != v2alpha1.VersionStatic && core.Spec.Version.Type != v2alpha1.VersionPatch
	fault := finding.Fault{Severity: finding.Warning, Code: finding.ExternalGitalyNotUpgraded}
	switch {
	case spec.ExternalGitalyKeptAhead:
		return nil
	case len(p.Path) > 0 && target != running:
		fault.Field = "spec.version"
		fault.Transition = true
		fault.Message = "a Gitaly outside the release must be upgraded before GitLab, so each new minor waits for approval"
		fault.Remedy = "upgrade it and approve the upgrade, one minor at a time; if you always upgrade it in time, set spec.upgrade.externalGitalyKeptAhead"
	case followsMinors && !spec.RequireApproval:
		fault.Field = "spec.version.type"
		fault.Message = "a Gitaly outside the release must be upgraded before GitLab, so an upgrade to a new minor does not begin automatically"
		fault.Remedy = "set spec.upgrade.requireApproval or use type Patch; if you always upgrade it in time, set spec.upgrade.externalGitalyKeptAhead"
	default:
		return nil
	}
	return []finding.Fault{fault}
}
