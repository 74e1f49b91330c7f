package gitlabchart

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// checkChartLayout reports the components of the chart that the other checks do not recognize.
//
// Those checks find GitLab's configuration by known labels and file names. If a fork or a newer chart renames one of
// them, the checks would pass silently. Each finding therefore names the guards, or safety checks, that are off.
func checkChartLayout(r *review) []finding.Fault {
	components := r.unrecognizedComponents(r.Revision)
	if isUpgradeCheckUnrecognized(r) {
		components = append(components, binding.NotUnderstood{
			Component: "the upgrade check",
			Missing:   []string{"the versions in " + upgradeCheckScript},
			Guards:    []string{"the required stop"},
		})
	}
	if len(components) == 0 {
		return nil
	}

	// A finding with an unchanged Value is hidden as an existing one. The digest makes it show again on every edit
	// that the missing guards might have had to check.
	configDigest := digestConfiguration(r.Rendered.WithHooks())

	faults := make([]finding.Fault, 0, len(components))
	for _, component := range components {
		fault := component.Fault("this chart")
		fault.Field = r.Fields.Chart
		fault.Value = finding.Digest(component.Component + configDigest)
		faults = append(faults, fault)
	}
	return faults
}

// checkPreviousChartLayout reports the components that are unrecognized only in the previous revision. Their guards
// have nothing to compare the new revision with.
func checkPreviousChartLayout(r *review, previous Revision) []finding.Fault {
	var faults []finding.Fault
	for _, component := range r.unrecognizedComponents(previous) {
		hasSameGuards := func(other binding.NotUnderstood) bool { return slices.Equal(other.Guards, component.Guards) }
		if slices.ContainsFunc(r.unrecognizedComponents(r.Revision), hasSameGuards) {
			continue // checkChartLayout reports it.
		}

		fault := component.Fault("the previous revision")
		fault.Field = r.Fields.Chart
		fault.Transition = true
		faults = append(faults, fault)
	}
	return faults
}

// unrecognizedComponents returns the components of a rendered revision that do not have the expected layout.
func (r *review) unrecognizedComponents(revision Revision) []binding.NotUnderstood {
	objects := revision.Rendered.WithHooks()
	return r.Files.NotUnderstood(objects, revision.Key.Namespace, revision.Settings.Value, r.Operator)
}

// isUpgradeCheckUnrecognized reports whether the chart's upgrade check is enabled, but the minimum versions cannot be
// read from its script. The operator does not need them, because it upgrades through every minor version.
func isUpgradeCheckUnrecognized(r *review) bool {
	if r.Operator || r.Settings.Value("upgradeCheck.enabled") != true {
		return false
	}

	chartStop, gitLabStop := RequiredStop(r.Chart)
	return chartStop == "" || gitLabStop == ""
}

// digestConfiguration returns a digest of all objects that can hold a component's configuration.
func digestConfiguration(objects []*unstructured.Unstructured) string {
	var content strings.Builder
	for _, obj := range objects {
		switch obj.GetKind() {
		case "ConfigMap", "Deployment", "StatefulSet", "Job", "CronJob", "GitLabSecrets":
			fmt.Fprint(&content, obj.Object)
		}
	}
	return finding.Digest(content.String())
}
