// Package versioning describes how GitLab and its Helm chart are numbered. It answers which minor version follows
// another, which GitLab version a chart deploys, and which minor versions still get patches.
package versioning

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// FirstChartWithGatewayRef is the first chart that can attach its routes to an existing Gateway.
const FirstChartWithGatewayRef = "9.9.0"

// MajorsAhead is the difference between the major versions of GitLab and its chart: chart 10.2 deploys GitLab 19.2.
const MajorsAhead = 9

const (
	// lastMinor is the last minor version of every major version: chart 9.11 is followed by 10.0.
	lastMinor = 11
	// maintainedMinors is the number of minor versions that GitLab patches: the current one and the two before it.
	maintainedMinors = 3
)

// leadingVersion matches "19.3.0" at the start of "19.3.0-ee".
var leadingVersion = regexp.MustCompile(`^\d+\.\d+\.\d+`)

// OfTag returns the GitLab version in an image tag such as "v19.3.0-ee" or "v19.3.0@sha256:...".
// It returns nil for a tag without a version, such as "master".
func OfTag(tag string) *semver.Version {
	tag = strings.TrimPrefix(strings.TrimSpace(tag), "v")

	// Drop any suffix, because semver would take "-ee" for a pre-release.
	version, err := semver.NewVersion(leadingVersion.FindString(tag))
	if err != nil {
		return nil
	}
	return version
}

// OfImage returns the GitLab version in the tag of an image, or nil if the tag is missing or has no version.
func OfImage(image string) *semver.Version {
	// An image has the form HOST:PORT/NAME:TAG@sha256:DIGEST, so drop the other parts with a colon first.
	withoutDigest, _, _ := strings.Cut(image, "@")
	nameAndTag := withoutDigest[strings.LastIndex(withoutDigest, "/")+1:]
	_, tag, _ := strings.Cut(nameAndTag, ":")

	return OfTag(tag)
}

// GitLabMinor returns the minor version of GitLab that a chart version deploys, such as "19.3" for "10.3.1".
// It returns "" if the chart version is invalid.
func GitLabMinor(chartVersion string) string {
	version, err := semver.StrictNewVersion(chartVersion)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%d.%d", version.Major()+MajorsAhead, version.Minor())
}

// Older reports whether version a is lower than version b. It returns false if either is invalid.
func Older(a, b string) bool {
	versionA, err := semver.NewVersion(a)
	if err != nil {
		return false
	}
	versionB, err := semver.NewVersion(b)
	if err != nil {
		return false
	}
	return versionA.LessThan(versionB)
}

// SameMinor reports whether two versions have the same major and minor numbers.
func SameMinor(a, b *semver.Version) bool {
	return a.Major() == b.Major() && a.Minor() == b.Minor()
}

// SkippedMinor returns the first minor version that an upgrade skips, such as 19.2.0 on the way from 19.1.4 to 19.3.0.
// It returns nil if the upgrade skips none.
func SkippedMinor(from, to *semver.Version) *semver.Version {
	next := MinorAfter(from)
	if next.LessThan(to) && !SameMinor(next, to) {
		return next
	}
	return nil
}

// MinorAfter returns the first release of the next minor version, such as 10.0.0 for 9.11.3.
func MinorAfter(version *semver.Version) *semver.Version {
	if version.Minor() >= lastMinor {
		return firstRelease(version.Major()+1, 0)
	}
	return firstRelease(version.Major(), version.Minor()+1)
}

// OldestMaintained returns the first release of the oldest minor version that still gets patches, such as 10.4.0 if
// the newest released chart is 10.6.0. It returns nil if the list has no stable release.
func OldestMaintained(released []string) *semver.Version {
	newestFirst := Releases(released)
	if len(newestFirst) == 0 {
		return nil
	}

	// Count back from the newest release, so that a mirror that lacks older ones gives the same answer.
	oldest := newestFirst[0]
	for range maintainedMinors - 1 {
		oldest = minorBefore(oldest)
	}
	return oldest
}

// Releases parses versions and sorts them, newest first. It leaves out pre-releases and invalid versions.
func Releases(versions []string) []*semver.Version {
	releases := make([]*semver.Version, 0, len(versions))
	for _, text := range versions {
		version, err := semver.StrictNewVersion(text)
		if err == nil && version.Prerelease() == "" {
			releases = append(releases, version)
		}
	}

	slices.SortFunc(releases, func(a, b *semver.Version) int { return b.Compare(a) })
	return releases
}

// minorBefore returns the first release of the previous minor version. It stops at 0.0.0.
func minorBefore(version *semver.Version) *semver.Version {
	switch {
	case version.Minor() > 0:
		return firstRelease(version.Major(), version.Minor()-1)
	case version.Major() > 0:
		return firstRelease(version.Major()-1, lastMinor)
	default:
		return firstRelease(0, 0)
	}
}

// firstRelease returns the version MAJOR.MINOR.0.
func firstRelease(major, minor uint64) *semver.Version {
	return semver.New(major, minor, 0, "", "")
}
