package flux

import (
	"fmt"

	"github.com/Masterminds/semver/v3"
)

// NewestMinor is the N of the latest Flux 2.N whose behaviour this package knows.
const NewestMinor = 10

const (
	majorVersion = 2
	// strictVariablesSince is the minor version that turned on the gate StrictPostBuildSubstitutions by default.
	strictVariablesSince = 9
	// externalSchemasRefusedSince is the first release with Helm 4.3.3.
	externalSchemasRefusedSince = "2.10.2"
)

// Version describes the Flux of a cluster, as far as the repository shows it. The zero value means any Flux 2.
type Version struct {
	// Minor is the N of Flux 2.N.
	Minor int
	// Exact is false if Minor is only a lower bound.
	Exact bool
	// LikelyBefore is a minor version that the cluster has probably not reached, judging by the repository's other
	// clusters. It is 0 if there is no such hint.
	LikelyBefore int
	// RefusesExternalSchemas is true if this is certainly Flux 2.10.2 or later, whose Helm refuses a chart with a
	// values.schema.json that refers to another document.
	RefusesExternalSchemas bool
	// AnyPatch is true if a setting names only the minor version, such as "2.10".
	AnyPatch bool
	// Gates are the feature gates that the controllers' arguments set.
	Gates map[string]bool
	// OwnNamespaceOnly contains the kinds whose controller refuses a source in another namespace.
	OwnNamespaceOnly map[string]bool
}

// ParseVersion reads a version, such as 2.9 or v2.9.1, or a range, such as 2.x. It returns false unless that is Flux 2.
func ParseVersion(text string) (Version, bool) {
	const maxMinor = 1000

	version, err := semver.NewVersion(text)
	isMajorOnly := text == "2" || text == "v2"
	if err != nil || isMajorOnly {
		return parseRange(text)
	}
	if version.Major() != majorVersion {
		return Version{}, false
	}

	minor := int(min(version.Minor(), maxMinor))
	return Version{Minor: minor, Exact: true, RefusesExternalSchemas: refusesExternalSchemas(version)}, true
}

func refusesExternalSchemas(version *semver.Version) bool {
	return version.GreaterThanEqual(semver.MustParse(externalSchemasRefusedSince))
}

// parseRange assumes that the highest allowed version is installed. If the range reaches beyond the known releases,
// only its lower bound is certain.
func parseRange(text string) (Version, bool) {
	constraint, err := semver.NewConstraint(text)
	if err != nil {
		return Version{}, false
	}

	// The library does not reveal the bounds of a range, so each minor is tried with the patches that matter.
	const highestTried = 99
	patches := []uint64{highestTried, semver.MustParse(externalSchemasRefusedSince).Patch(), 0}

	var allowed []Version
	for minor := range highestTried + 1 {
		for _, patch := range patches {
			candidate := semver.New(majorVersion, uint64(minor), patch, "", "")
			if constraint.Check(candidate) {
				newest := Version{Minor: minor, RefusesExternalSchemas: refusesExternalSchemas(candidate)}
				allowed = append(allowed, newest)
				break
			}
		}
	}
	if len(allowed) == 0 {
		return Version{}, false
	}

	lowest := allowed[0]
	highest := allowed[len(allowed)-1]
	if highest.Minor <= NewestMinor || len(allowed) == 1 {
		highest.Exact = true
		return highest, true
	}
	return lowest, true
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

// Answer says whether the Flux of a cluster has some behaviour.
type Answer int

// The answers. Unknown means that it depends on a version that is not known.
const (
	Unknown Answer = iota
	Yes
	No
)

// Since returns whether the cluster has a behaviour that came with Flux 2.minor.
func (v Version) Since(minor int) Answer {
	switch {
	case v.AtLeast(minor):
		return Yes
	case v.Before(minor):
		return No
	}
	return Unknown
}

// StrictVariables returns whether an undefined variable without a default fails a Kustomization.
// Otherwise the variable becomes empty.
func (v Version) StrictVariables() Answer {
	enabled, isSet := v.Gates["StrictPostBuildSubstitutions"]
	switch {
	case !isSet:
		return v.Since(strictVariablesSince)
	case enabled:
		return Yes
	default:
		return No
	}
}

// helm4Default is like Since, for a default of Helm 4. The gate UseHelm3Defaults turns all of those off.
func (v Version) helm4Default(minor int) Answer {
	if v.Gates["UseHelm3Defaults"] {
		return No
	}
	return v.Since(minor)
}
