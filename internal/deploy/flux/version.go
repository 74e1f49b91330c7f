package flux

import (
	"fmt"

	"github.com/Masterminds/semver/v3"
)

// NewestMinor is the minor version of the latest Flux 2 whose behaviour is known here.
const NewestMinor = 9

// Version is what is known about the Flux of a cluster. The zero value knows nothing.
type Version struct {
	// Minor is the N of 2.N. Unless Exact is set, the cluster may run any later release.
	Minor int
	Exact bool
	// LikelyBefore is a minor version that the cluster has probably not reached, to judge by the
	// other clusters. It is 0 for none.
	LikelyBefore int
	// Gates are the feature gates that the arguments of the controllers set.
	Gates map[string]bool
	// OwnNamespaceOnly has the kinds whose controller refuses a source in another namespace.
	OwnNamespaceOnly map[string]bool
}

// ParseVersion reads a version such as 2.9 or v2.9.1, or a range. Of a range with an upper bound,
// the highest version counts.
func ParseVersion(text string) (Version, bool) {
	if v, err := semver.NewVersion(text); err == nil && text != "2" && text != "v2" {
		if v.Major() != 2 {
			return Version{}, false
		}
		return Version{Minor: int(min(v.Minor(), 1000)), Exact: true}, true //nolint:gosec // it is at most 1000
	}

	allowed, err := semver.NewConstraint(text)
	if err != nil {
		return Version{}, false
	}

	var minors []int
	for minor := range 100 {
		first := semver.New(2, uint64(minor), 0, "", "")
		last := semver.New(2, uint64(minor), 99, "", "")
		if allowed.Check(first) || allowed.Check(last) {
			minors = append(minors, minor)
		}
	}

	if len(minors) == 0 {
		return Version{}, false
	}
	if highest := minors[len(minors)-1]; highest <= NewestMinor || len(minors) == 1 {
		return Version{Minor: highest, Exact: true}, true
	}

	return Version{Minor: minors[0]}, true
}

// AtLeast reports whether the cluster certainly runs Flux 2.minor or a later release.
func (v Version) AtLeast(minor int) bool { return v.Minor >= minor }

// Before reports whether the cluster certainly runs an earlier release than Flux 2.minor.
func (v Version) Before(minor int) bool { return v.Exact && v.Minor < minor }

// String returns "Flux 2.9", with "or later" unless the version is exact.
func (v Version) String() string {
	if v.Exact {
		return fmt.Sprintf("Flux 2.%d", v.Minor)
	}
	return fmt.Sprintf("Flux 2.%d or later", v.Minor)
}

// VersionRemedy says how to turn a warning that depends on the version into a certain result.
const VersionRemedy = "set fluxVersion in .portcullis.yaml"

// Answer says whether the Flux of a cluster does something.
type Answer int

// The answers. Unknown means that it depends on a version that is not known.
const (
	Unknown Answer = iota
	Yes
	No
)

// Since answers for what Flux does from 2.minor on.
func (v Version) Since(minor int) Answer {
	switch {
	case v.AtLeast(minor):
		return Yes
	case v.Before(minor):
		return No
	}
	return Unknown
}

// StrictVariables answers whether a variable without a value and a default fails a Kustomization.
// Otherwise it becomes empty.
func (v Version) StrictVariables() Answer {
	switch on, set := v.Gates["StrictPostBuildSubstitutions"]; {
	case on:
		return Yes
	case set:
		return No
	}
	return v.Since(9)
}

// helm4Default answers for a default that came with Helm 4 in 2.minor.
func (v Version) helm4Default(minor int) Answer {
	if v.Gates["UseHelm3Defaults"] {
		return No
	}
	return v.Since(minor)
}
