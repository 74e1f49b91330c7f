package rules

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkDeletesUntagged warns about a GCSchedule that deletes untagged artifacts. Garbage collection does that in
// every project and ignores retention rules. Callers skip the check if such a schedule was already in effect.
func checkDeletesUntagged(schedule *unstructured.Unstructured) []finding.Fault {
	if !deletesUntagged(schedule) {
		return nil
	}

	warning := warn(finding.UntaggedDeleted, "spec.parameters.delete_untagged",
		"garbage collection begins to delete the untagged artifacts of every project, "+
			"also those that retention rules retain or that are deployed by digest")
	return withFixes(warning,
		finding.Fix{Do: "remove this parameter, and leave untagged artifacts to retention policies"},
		finding.Fix{When: "if you intend this", Do: "first set dry_run: true, which logs what would be deleted"})
}

// deletesUntagged reports whether a GCSchedule makes Harbor delete untagged artifacts.
func deletesUntagged(schedule *unstructured.Unstructured) bool {
	scheduleType := specString(schedule, "schedule", "type")
	if scheduleType == "" || scheduleType == "None" {
		return false
	}

	return specBool(schedule, "parameters", "delete_untagged") && !specBool(schedule, "parameters", "dry_run")
}

// isNewGCSchedule reports whether an added resource is a GCSchedule that could start the deletion of untagged
// artifacts. It is false if the resource adopts Harbor's schedule, or if an earlier GCSchedule already deleted them.
func (c *comparison) isNewGCSchedule(added *unstructured.Unstructured) bool {
	if added.GetKind() != "GCSchedule" || specString(added, "creationPolicy") == string(v1alpha1.CreationAdopt) {
		return false
	}

	harbor := c.after.harborOf(added)
	for key, earlier := range c.before {
		if key.kind == "GCSchedule" && c.before.harborOf(earlier) == harbor && deletesUntagged(earlier) {
			return false
		}
	}

	return true
}
