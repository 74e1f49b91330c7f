// Package gitlabchart checks a release of GitLab's Helm chart for mistakes that Helm and Kubernetes accept, such as a
// hostname without a route, a downgrade, or a change that detaches GitLab from its database.
//
// The same checks apply whether the operator, Flux, Argo CD or Helm installs the chart. The caller describes the
// release in an Input and passes it to Check.
package gitlabchart

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/finding/accept"
)

// Stage is a group of checks that read the same parts of an Input. A caller runs each stage as soon as it has those
// parts, so that the webhook can refuse bad values without rendering the chart.
type Stage int

const (
	// OfValues checks the chart values alone.
	OfValues Stage = iota
	// OfVersions compares the chart and GitLab versions with the versions in Input.Previous.
	OfVersions
	// OfObjects checks the rendered objects.
	OfObjects
	// OfSurroundings checks the rendered objects against Input.Surroundings, such as the Secrets that pods mount.
	OfSurroundings
	// OfAddresses checks that GitLab's public addresses work. It reads the same input as OfSurroundings, but is a
	// separate stage because a release that already runs despite these findings may have routes that no check sees.
	OfAddresses
	// OfChange checks that a change takes no data, server, route or certificate away. It reads the whole Input.
	OfChange
	// OfUpgrade compares the routes of a newer chart with the routes of the running chart.
	OfUpgrade
)

// Check runs the checks of the given stages and returns their findings, in the order of allChecks.
func Check(input Input, stages ...Stage) []finding.Fault {
	r := newReview(input)

	var faults []finding.Fault
	for _, check := range allChecks() {
		if !slices.Contains(stages, check.stage) {
			continue
		}
		if check.onlyIf == nil || check.onlyIf(r) {
			faults = append(faults, check.run(r)...)
		}
	}
	return faults
}

// stagedCheck is a check together with the conditions under which it runs.
type stagedCheck struct {
	stage Stage
	run   func(*review) []finding.Fault
	// onlyIf is an optional precondition, so that run does not have to test for missing input.
	onlyIf func(*review) bool
}

// allChecks lists every check of the package. A new check needs a row here.
func allChecks() []stagedCheck {
	return []stagedCheck{
		{stage: OfValues, run: checkHosts},
		{stage: OfValues, run: checkBundledServers},
		{stage: OfValues, run: checkSettings},
		{stage: OfValues, run: checkSwitches},
		{stage: OfValues, run: checkGlobalSwitches},
		{stage: OfValues, run: checkModes},
		{stage: OfValues, run: checkJobNameSuffix},

		{stage: OfVersions, run: checkGitLabVersions},
		{stage: OfVersions, run: checkRequiredStop, onlyIf: isRenderedUpdate},

		{stage: OfObjects, run: checkChartLayout, onlyIf: isRendered},
		{stage: OfObjects, run: checkPodDependencies, onlyIf: isFullyRendered},
		{stage: OfObjects, run: checkGlobalPullSecrets, onlyIf: isRendered},
		{stage: OfObjects, run: checkGlobalRegistries, onlyIf: isRendered},
		{stage: OfObjects, run: checkMemoryLimits, onlyIf: isRendered},
		{stage: OfObjects, run: checkBundledNGINXClass, onlyIf: isRendered},

		{stage: OfSurroundings, run: checkHostnameRoute, onlyIf: isFullyRendered},
		{stage: OfSurroundings, run: checkMountedSecrets, onlyIf: isFullyRendered},
		{stage: OfSurroundings, run: checkBackupThroughPooler, onlyIf: isFullyRendered},
		{stage: OfSurroundings, run: checkBackupDatabases, onlyIf: isFullyRendered},
		{stage: OfSurroundings, run: checkAccessRules, onlyIf: isFullyRendered},
		{stage: OfSurroundings, run: checkPinnedImages, onlyIf: isRendered},
		{stage: OfSurroundings, run: checkMaintainedMinor},

		{stage: OfAddresses, run: checkAddresses, onlyIf: isFullyRendered},

		{stage: OfChange, run: checkDataLocations, onlyIf: isRendered},
		{stage: OfChange, run: checkRemovedServers, onlyIf: isRenderedUpdate},
		{stage: OfChange, run: checkPrunedGateways, onlyIf: isRenderedUpdate},
		{stage: OfChange, run: checkDroppedWebRoute, onlyIf: isRenderedUpdate},
		{stage: OfChange, run: checkLostCertificates, onlyIf: isRenderedUpdate},
		{stage: OfChange, run: checkExternalGitaly},

		{stage: OfUpgrade, run: checkLostRoutes, onlyIf: isRendered},
		{stage: OfUpgrade, run: checkLostIngress, onlyIf: isRendered},
	}
}

func isRendered(r *review) bool {
	return r.Rendered != nil
}

// isFullyRendered guards the checks that report something as missing, which unread values could still provide.
func isFullyRendered(r *review) bool {
	return isRendered(r) && !r.Incomplete
}

// isRenderedUpdate guards the checks that compare the rendered objects with an existing release.
func isRenderedUpdate(r *review) bool {
	return isRendered(r) && r.Previous.Version != ""
}

// checkSettings reports values that the chart accepts but GitLab cannot use, such as an unknown time zone.
func checkSettings(r *review) []finding.Fault {
	var faults []finding.Fault
	for _, fault := range r.Settings.Check(r.Incomplete) {
		// The operator applies the annotation at the end of its review, to all findings.
		switch {
		case fault.Setting == "":
			faults = append(faults, fault)
		case r.Operator || !accept.Parse(r.Annotations).Accepts(fault):
			faults = append(faults, fault.WithFix(r.acceptSettingFix(fault)))
		}
	}
	return faults
}

// checkSwitches reports settings of a feature that is off by default, such as a backup schedule without "enabled".
func checkSwitches(r *review) []finding.Fault {
	return r.Settings.CheckSwitches(r.hasUnknownSwitch)
}

// checkGlobalSwitches reports a component's false that loses to a global default.
func checkGlobalSwitches(r *review) []finding.Fault {
	return r.Settings.CheckGlobalSwitches(r.hasUnknownSwitch)
}

// checkModes reports settings that only another mode reads, such as a nodePort without the type NodePort.
func checkModes(r *review) []finding.Fault {
	return r.Settings.CheckModes(r.hasUnknownSwitch)
}

// checkPodDependencies reports the servers and stores that pods use by default although nothing provides them.
func checkPodDependencies(r *review) []finding.Fault {
	return r.Files.NotProvided(r.Rendered.WithHooks(), r.Key, r.userValues(), r.hasUnknownSwitch, r.Fields.Spec)
}
