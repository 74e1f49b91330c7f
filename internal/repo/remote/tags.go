package remote

import (
	"strings"

	"github.com/Masterminds/semver/v3"
)

// WithTagPrefix returns the ref for a revision of an Argo CD source with a tagPrefix. Only versions
// and version ranges get the prefix. A colon separates it from a range, since no name of a tag has
// one.
func WithTagPrefix(prefix, revision string) string {
	if _, err := semver.NewConstraint(revision); prefix == "" || err != nil {
		return revision
	}
	if _, err := semver.NewVersion(revision); err == nil {
		return "refs/tags/" + prefix + revision
	}
	return "refs/tags/" + prefix + ":" + revision
}

// NewestTag returns the highest tag within a version range, empty if there is none.
func NewestTag(tags []string, ref string) string {
	prefix, constraint, found := strings.Cut(shortRef(ref), ":")
	if !found {
		prefix = ""
		constraint = ref
	}

	wanted, err := semver.NewConstraint(constraint)
	if err != nil {
		return ""
	}

	var best *semver.Version
	for _, tag := range tags {
		version, prefixed := strings.CutPrefix(tag, prefix)
		if v, err := semver.NewVersion(
			version,
		); prefixed && err == nil && wanted.Check(v) &&
			(best == nil || v.GreaterThan(best)) {
			best = v
		}
	}

	if best == nil {
		return ""
	}

	return prefix + best.Original()
}
