package version

import (
	"slices"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// Covers reports whether a chart version lies in the range that a spec follows.
// That range is a minor for the type Patch, and a major for the other types.
func Covers(spec v2alpha1.VersionSpec, version string) bool { return follows(spec, version) }

// Next returns the chart versions that the running instances can reach in one upgrade step, so that the operator can
// download them in advance. The versions for the newest instance come first.
//
// An instance can move to the newest patch of its own minor or of the next minor: from 10.2.1 to 10.2.4 or 10.3.1.
func Next(running, released []string) []string {
	releasedVersions := versioning.Releases(released)

	var nextVersions []string
	for _, current := range versioning.Releases(running) {
		for _, minor := range []*semver.Version{current, versioning.MinorAfter(current)} {
			newestPatch := newestOf(releasedVersions, minor)
			isUpgrade := newestPatch != nil && newestPatch.GreaterThan(current)
			if isUpgrade && !slices.Contains(nextVersions, newestPatch.Original()) {
				nextVersions = append(nextVersions, newestPatch.Original())
			}
		}
	}
	return nextVersions
}
