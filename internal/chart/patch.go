package chart

import "github.com/Masterminds/semver/v3"

// Patch is a patch release of a chart, as the index of its repository lists it.
type Patch struct {
	// Version is the version of the chart, such as 10.3.10.
	Version string
	// AppVersion is the version of the application, such as 19.3.6. It is empty if the index has no valid version.
	AppVersion string
}

// IsLaterPatch reports whether candidate is a later release of the same minor version as current.
// For example, 10.3.10 is a later patch of 10.3.0, but 10.4.0 and the pre-release 10.3.11-rc.1 are not.
// It returns false if either argument is not a semantic version.
func IsLaterPatch(candidate, current string) bool {
	candidateVersion, err := semver.NewVersion(candidate)
	if err != nil || candidateVersion.Prerelease() != "" {
		return false
	}

	currentVersion, err := semver.NewVersion(current)
	if err != nil {
		return false
	}

	sameMajor := candidateVersion.Major() == currentVersion.Major()
	sameMinor := candidateVersion.Minor() == currentVersion.Minor()
	return sameMajor && sameMinor && candidateVersion.GreaterThan(currentVersion)
}
