package version

import "github.com/Masterminds/semver/v3"

// maintainedMinors is how many minors GitLab patches: the current one and the two before it.
const maintainedMinors = 3

// OldestMaintained returns the first version of the oldest minor that gets patches, given the released charts. It is nil if none is a
// release. Only the newest counts, so that a mirror with gaps gives the same answer.
func OldestMaintained(released []string) *semver.Version {
	all := releases(released)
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
