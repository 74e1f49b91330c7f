package version

import (
	"regexp"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// MajorsAhead is how far the major of GitLab is ahead of its chart's: chart 10.2 deploys GitLab 19.2.
const MajorsAhead = 9

var tagNumbers = regexp.MustCompile(`^\d+\.\d+\.\d+`)

// OfTag returns the GitLab version of an image tag such as v19.3.0-ee or v19.3.0@sha256:..., nil for one such as master.
func OfTag(tag string) *semver.Version {
	v, err := semver.NewVersion(tagNumbers.FindString(strings.TrimPrefix(strings.TrimSpace(tag), "v")))
	if err != nil {
		return nil
	}
	return v
}

// SameMinor reports whether two versions differ in their patch at most.
func SameMinor(a, b *semver.Version) bool { return sameMinor(a, b) }

// SkippedMinor returns the first minor that lies between two versions, nil where the second one may follow the first.
func SkippedMinor(from, to *semver.Version) *semver.Version {
	if next := minorAfter(from); next.LessThan(to) && !sameMinor(next, to) {
		return next
	}
	return nil
}
