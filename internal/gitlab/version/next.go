package version

import (
	"slices"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// Covers reports whether a version is of the major, or for the type Patch the minor, that a spec follows.
func Covers(spec v2alpha1.VersionSpec, version string) bool { return follows(spec, version) }

// Next returns the released versions that instances can go to in one hop: for each running version
// the newest patch of its own minor and of the next one. Those of the newest instance come first.
func Next(running, released []string) []string {
	versions := versioning.Releases(released)
	var out []string
	for _, at := range versioning.Releases(running) {
		for _, minor := range []*semver.Version{at, versioning.MinorAfter(at)} {
			newest := newestOf(versions, minor)
			if newest != nil && newest.GreaterThan(at) && !slices.Contains(out, newest.Original()) {
				out = append(out, newest.Original())
			}
		}
	}
	return out
}
