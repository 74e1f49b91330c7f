package plan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Patches is implemented by the Facts that have the index of the GitLab chart's repository.
type Patches interface {
	// NewerPatch returns the newest patch of the minor of a chart version, or the zero value where
	// none is newer. The error says that the index has not been read yet.
	NewerPatch(version string) (chart.Patch, error)
}

// NewerPatch returns what status.newerPatch of a GitLabCore is to be, given its new status. While
// the index cannot be read, a patch that is on record stays.
func NewerPatch(facts Objects, core *v2alpha1.GitLabCore, status v2alpha1.ReleaseStatus) *v2alpha1.NewerPatch {
	index, hasIndex := facts.(Patches)
	fixed := cmp.Or(status.TargetVersion, status.Version)
	if !hasIndex || core.Spec.Version.Type != v2alpha1.VersionStatic || fixed == "" {
		return nil
	}

	found, err := index.NewerPatch(fixed)
	if known := core.Status.NewerPatch; err != nil && known != nil && chart.IsLaterPatch(known.Version, fixed) {
		found = chart.Patch{Version: known.Version, AppVersion: known.GitLabVersion}
	}

	// The values can select newer images than the chart has.
	running, runningErr := semver.NewVersion(status.GitLabVersion)
	offered, offeredErr := semver.NewVersion(found.AppVersion)
	if found.Version == "" || (runningErr == nil && offeredErr == nil && running.GreaterThan(offered)) {
		return nil
	}

	return &v2alpha1.NewerPatch{Version: found.Version, GitLabVersion: strings.TrimPrefix(found.AppVersion, "v")}
}

// PatchFaults warns of a fixed version of a GitLabCore whose minor has a newer patch.
func (in Inputs) PatchFaults(facts Objects) []finding.Fault {
	index, hasIndex := facts.(Patches)
	if !hasIndex || in.Resource.Release().Kind != ReleaseKindGitLabCore ||
		in.Resource.version().Type != v2alpha1.VersionStatic {
		return nil
	}

	found, err := index.NewerPatch(in.Target)
	if err != nil || found.Version == "" {
		return nil
	}
	if in.Audience == AnyCaller && in.versionReferenced() { // The caller may be unable to read the ConfigMap.
		return []finding.Fault{chartcheck.Fault(
			finding.Warning,
			finding.NewerPatch,
			in.versionField(),
			"the version in the ConfigMap has a newer patch, which may contain security fixes",
		).Advise("use the newest patch, or type: Patch")}
	}

	newer := found.Version
	if found.AppVersion != "" {
		newer += " (GitLab " + strings.TrimPrefix(found.AppVersion, "v") + ")"
	}

	minor := found.Version[:strings.LastIndex(found.Version, ".")]
	return []finding.Fault{chartcheck.Fault(finding.Warning, finding.NewerPatch, in.versionField(),
		fmt.Sprintf("chart %s has the newer patch %s, which may contain security fixes", in.Target, newer)).
		Advise("use " + found.Version).
		Advise(fmt.Sprintf("follow patches with spec.version: {type: Patch, minor: %q}", minor))}
}
