package remote

import (
	"strings"

	"github.com/Masterminds/semver/v3"
)

const (
	// BranchPrefix starts the full name of a branch.
	BranchPrefix = "refs/heads/"
	// tagRefPrefix starts the full name of a tag.
	tagRefPrefix = "refs/tags/"
	// rangeSeparator separates Argo CD's tagPrefix from a version range. Git allows no colon in the name of a tag.
	rangeSeparator = ":"
)

// WithTagPrefix combines the tagPrefix and the targetRevision of an Argo CD source into a single ref.
// Only versions and version ranges get the prefix. With the prefix "web/":
//
//	1.2.0 becomes refs/tags/web/1.2.0
//	1.x   becomes refs/tags/web/:1.x, which NewestTag resolves
//	main  stays   main
func WithTagPrefix(prefix, revision string) string {
	if prefix == "" || !isVersionRange(revision) {
		return revision
	}
	if _, err := semver.NewVersion(revision); err == nil {
		return tagRefPrefix + prefix + revision
	}

	return tagRefPrefix + prefix + rangeSeparator + revision
}

// NewestTag returns the tag with the highest version in a range. For example, 1.x selects v1.1.0 among v1.0.0,
// v1.1.0 and v2.0.0. It returns "" if no tag matches, or if ref is not a version range.
func NewestTag(tags []string, ref string) string {
	prefix, versionRange := splitTagPrefix(ref)
	constraint, err := semver.NewConstraint(versionRange)
	if err != nil {
		return ""
	}

	var newest *semver.Version
	for _, tag := range tags {
		versionText, hasPrefix := strings.CutPrefix(tag, prefix)
		if !hasPrefix {
			continue
		}

		version, err := semver.NewVersion(versionText)
		if err != nil || !constraint.Check(version) {
			continue
		}
		if newest == nil || version.GreaterThan(newest) {
			newest = version
		}
	}

	if newest == nil {
		return ""
	}

	return prefix + newest.Original()
}

// splitTagPrefix separates a prefix and a range that WithTagPrefix has combined. Any other ref has no prefix.
func splitTagPrefix(ref string) (prefix, versionRange string) {
	prefix, versionRange, found := strings.Cut(shortRef(ref), rangeSeparator)
	if !found {
		return "", ref
	}

	return prefix, versionRange
}

// isVersionRange reports whether a ref is a semantic version range. A single version counts as a range too.
func isVersionRange(ref string) bool {
	_, err := semver.NewConstraint(ref)

	return err == nil
}

// shortRef returns the name of a branch or tag without refs/heads/ or refs/tags/.
func shortRef(ref string) string {
	ref = strings.TrimPrefix(ref, BranchPrefix)

	return strings.TrimPrefix(ref, tagRefPrefix)
}
