// Package versioning knows how GitLab and its chart are numbered, and which minors get patches.
package versioning

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// MajorsAhead is how far the major of GitLab is ahead of its chart's: chart 10.2 deploys GitLab 19.2.
const MajorsAhead = 9

var tagNumbers = regexp.MustCompile(`^\d+\.\d+\.\d+`)

// OfTag returns the GitLab version of an image tag such as v19.3.0-ee or v19.3.0@sha256:..., nil for one such as
// master.
func OfTag(tag string) *semver.Version {
	v, err := semver.NewVersion(tagNumbers.FindString(strings.TrimPrefix(strings.TrimSpace(tag), "v")))
	if err != nil {
		return nil
	}
	return v
}

// SameMinor reports whether two versions differ in their patch at most.
func SameMinor(a, b *semver.Version) bool { return a.Major() == b.Major() && a.Minor() == b.Minor() }

// SkippedMinor returns the first minor that lies between two versions, nil where the second one may follow the first.
func SkippedMinor(from, to *semver.Version) *semver.Version {
	if next := MinorAfter(from); next.LessThan(to) && !SameMinor(next, to) {
		return next
	}
	return nil
}

// GitLabMinor returns the minor of GitLab that a chart version deploys, such as 19.3 for 10.3.1. It is empty for a text
// that is no version.
func GitLabMinor(chart string) string {
	v, err := semver.StrictNewVersion(chart)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%d.%d", v.Major()+MajorsAhead, v.Minor())
}

// maintainedMinors is how many minors GitLab patches: the current one and the two before it.
const maintainedMinors = 3

// OldestMaintained returns the first version of the oldest minor that gets patches, given the released charts. It is
// nil if none is a release. Only the newest counts, so that a mirror with gaps gives the same answer.
func OldestMaintained(released []string) *semver.Version {
	all := Releases(released)
	if len(all) == 0 {
		return nil
	}
	oldest := all[0]
	for range maintainedMinors - 1 {
		oldest = minorBefore(oldest)
	}
	return oldest
}

func minorBefore(v *semver.Version) *semver.Version {
	switch {
	case v.Minor() > 0:
		return semver.New(v.Major(), v.Minor()-1, 0, "", "")
	case v.Major() > 0:
		return semver.New(v.Major()-1, lastMinor, 0, "", "")
	}
	return semver.New(0, 0, 0, "", "")
}

// lastMinor is the last minor of each GitLab major: chart 9.11 is followed by 10.0.
const lastMinor = 11

// MinorAfter returns the first version of the minor after another one's.
func MinorAfter(v *semver.Version) *semver.Version {
	if v.Minor() >= lastMinor {
		return semver.New(v.Major()+1, 0, 0, "", "")
	}
	return semver.New(v.Major(), v.Minor()+1, 0, "", "")
}

// Releases parses versions, the newest first, and leaves out pre-releases and whatever is no version.
func Releases(texts []string) []*semver.Version {
	out := make([]*semver.Version, 0, len(texts))
	for _, text := range texts {
		if v, err := semver.StrictNewVersion(text); err == nil && v.Prerelease() == "" {
			out = append(out, v)
		}
	}
	slices.SortFunc(out, func(a, b *semver.Version) int { return b.Compare(a) })
	return out
}

// Older reports whether both are versions and a is below b.
func Older(a, b string) bool {
	x, errA := semver.NewVersion(a)
	y, errB := semver.NewVersion(b)
	return errA == nil && errB == nil && x.LessThan(y)
}
