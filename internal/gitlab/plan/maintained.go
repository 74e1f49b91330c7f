package plan

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

// Releases is implemented by the Facts that know which versions of a chart were released.
type Releases interface {
	// Releases returns what is known of the versions of a chart.
	Releases(name string) chart.Releases
}

// GitLabReleases returns what the facts know of the versions of the GitLab chart.
func GitLabReleases(facts Objects) chart.Releases {
	known, knows := facts.(Releases)
	if !knows {
		return chart.Releases{}
	}
	return known.Releases("gitlab")
}

// UnmaintainedMinor returns the warning for a chart version whose minor GitLab no longer patches, or nil.
func UnmaintainedMinor(chartVersion string, released []string) *finding.Fault {
	own, oldest := version.OfTag(chartVersion), version.OldestMaintained(released)
	if own == nil || oldest == nil || !own.LessThan(oldest) {
		return nil
	}
	// The message leaves out the version, which can come from a ConfigMap that the caller of a webhook may not read.
	message := fmt.Sprintf("this minor gets no more security patches, because GitLab no longer maintains charts before %s (GitLab %s)",
		minor(oldest), version.GitLabMinor(oldest.String()))
	// A folder or a mirror can lag behind GitLab, so the oldest minor is only a lower bound.
	remedy := "use chart " + minor(oldest) + " or later, and check that it is among GitLab's three newest minors"
	return new(chartcheck.Fault(finding.Warning, finding.MinorUnmaintained, "spec.version", message).Advise(remedy))
}

// MinorFaults warns of a GitLabCore that asks for a minor which GitLab no longer patches.
func (in Inputs) MinorFaults(facts Objects) []finding.Fault {
	if in.Resource.Release().Kind != ReleaseKindGitLabCore {
		return nil
	}
	found := UnmaintainedMinor(in.Target, GitLabReleases(facts).Versions)
	if found == nil {
		return nil
	}
	return []finding.Fault{*found}
}
