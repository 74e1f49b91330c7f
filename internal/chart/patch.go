package chart

import "github.com/Masterminds/semver/v3"

// Patch is a release of a chart, with the version of its application where the repository lists one.
type Patch struct{ Version, AppVersion string }

// IsLaterPatch reports whether a version is a later release of the same minor as another one. A
// pre-release is never later.
func IsLaterPatch(version, than string) bool {
	later, err := semver.NewVersion(version)
	earlier, earlierErr := semver.NewVersion(than)
	return err == nil && earlierErr == nil && later.Prerelease() == "" &&
		later.Major() == earlier.Major() && later.Minor() == earlier.Minor() && later.GreaterThan(earlier)
}
