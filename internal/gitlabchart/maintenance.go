package gitlabchart

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// checkMaintainedMinor warns if the release's chart version no longer gets security patches.
func checkMaintainedMinor(r *review) []finding.Fault {
	fault := UnmaintainedMinor(r.Version, r.Fields.Chart, r.Surroundings.Released)
	if fault == nil {
		return nil
	}
	return []finding.Fault{*fault}
}

// UnmaintainedMinor returns a warning at field if GitLab no longer patches the minor of chartVersion, or else nil.
// GitLab patches its three newest minors: once 10.6.0 is among the released versions, 10.3 is unmaintained.
func UnmaintainedMinor(chartVersion, field string, released []string) *finding.Fault {
	version := versioning.OfTag(chartVersion)
	oldestMaintained := versioning.OldestMaintained(released)
	if version == nil || oldestMaintained == nil || !version.LessThan(oldestMaintained) {
		return nil
	}

	chartMinor := majorMinor(oldestMaintained)
	gitLabMinor := versioning.GitLabMinor(oldestMaintained.String())

	// The message leaves out chartVersion, which can come from a ConfigMap that the webhook's caller may not read.
	message := fmt.Sprintf("this minor gets no more security patches, "+
		"because GitLab no longer maintains charts before %s (GitLab %s)", chartMinor, gitLabMinor)

	// A chart folder or a mirror can lag behind GitLab's releases, so chartMinor is only a lower bound.
	remedy := "use chart " + chartMinor + " or later, and check that it is among GitLab's three newest minors"

	fault := chartcheck.Fault(finding.Warning, finding.MinorUnmaintained, field, message).Advise(remedy)
	return &fault
}
