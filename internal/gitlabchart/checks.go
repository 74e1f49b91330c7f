// Package gitlabchart has the rules about GitLab's chart, whatever installs it. The operator and the checker each build
// an Input, and run the table in checks.go.
package gitlabchart

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Stage is a group of checks that read the same parts of an Input. A caller runs each stage once it has those parts, so
// that a webhook can refuse values without a render.
type Stage int

const (
	// OfValues reads the values.
	OfValues Stage = iota
	// OfVersions also reads the versions of Previous.
	OfVersions
	// OfObjects reads the rendered objects.
	OfObjects
	// OfSurroundings also reads the Surroundings.
	OfSurroundings
	// OfAddresses is like OfSurroundings. A release that runs in spite of its findings may have routes that no check
	// sees.
	OfAddresses
	// OfChange reads all of the Input.
	OfChange
	// OfUpgrade compares a later chart with Previous.Running.
	OfUpgrade
)

// check is one row of the table.
type check struct {
	stage Stage
	run   func(*review) []finding.Fault
	// needs is nil for a check that always runs.
	needs func(*review) bool
}

func checks() []check {
	return []check{
		{OfValues, hostFaults, nil},
		{OfValues, bundledServerFaults, nil},
		{OfValues, settingFaults, nil},
		{OfValues, jobSuffixFaults, nil},
		{OfVersions, versionFaults, nil},
		{OfVersions, requiredStopFaults, replacesRelease},
		{OfObjects, notUnderstoodFaults, isRendered},
		{OfObjects, notProvidedFaults, isFullyRendered},
		{OfSurroundings, hostnameFaults, isFullyRendered},
		{OfSurroundings, mountFaults, isFullyRendered},
		{OfSurroundings, poolerFaults, isFullyRendered},
		{OfSurroundings, imageFaults, isRendered},
		{OfSurroundings, minorFaults, nil},
		{OfAddresses, addressFaults, isFullyRendered},
		{OfChange, dataFaults, isRendered},
		{OfChange, removedServerFaults, replacesRelease},
		{OfChange, prunedGatewayFaults, replacesRelease},
		{OfChange, externalGitalyFaults, nil},
		{OfUpgrade, lostRouteFaults, isRendered},
		{OfUpgrade, lostIngressFaults, isRendered},
	}
}

// Check runs the checks of some stages.
func Check(in Input, stages ...Stage) []finding.Fault {
	place := review{
		Installer:    in.Installer,
		Surroundings: in.Surroundings.withDefaults(),
		Previous:     in.Previous.withDefaults(),
		Files:        in.Files,
	}
	r := place.with(in.Current)
	var out []finding.Fault
	for _, c := range checks() {
		if slices.Contains(stages, c.stage) && (c.needs == nil || c.needs(r)) {
			out = append(out, c.run(r)...)
		}
	}
	return out
}

func isRendered(r *review) bool { return r.Rendered != nil }

// isFullyRendered is for the checks that report something as missing. Unknown values may provide anything.
func isFullyRendered(r *review) bool { return isRendered(r) && !r.Incomplete }

func replacesRelease(r *review) bool { return isRendered(r) && r.Previous.Version != "" }

func settingFaults(r *review) []finding.Fault { return r.Settings.Check(r.Incomplete) }

func notProvidedFaults(r *review) []finding.Fault {
	return r.Files.NotProvided(r.Rendered.WithHooks(), r.Key, r.chosen(), r.Fields.Spec)
}
