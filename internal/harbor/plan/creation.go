package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// addCreationValues makes the plan for a new Harbor object show the fields that identify it, such as its name and
// project. The reconciler compares these fields by Harbor's IDs or not at all, so they are copied from the spec.
// Plans with any other action stay unchanged.
func addCreationValues(resource *unstructured.Unstructured, planned *lifecycle.Planned) {
	if planned.Action != lifecycle.Create {
		return
	}

	// The values are printed, so this list must not contain a secret field.
	fields := []string{
		"name", "type", "level", "scope", "duration", "storage_limit",
		"groupName", "groupType", "ldapGroupDN",
		"memberUser.username", "memberUser.userRef", "memberGroup.groupClaimRef",
		"projectRef", "registryRef", "sourceRegistryRef", "destinationRegistryRef",
		"dryRun",
	}

	for _, field := range fields {
		value := formatSpecField(resource, field)
		if value == "" || value == "false" {
			continue
		}

		// Replace the reconciler's value for the field, which may be a bare ID.
		planned.Changes = slices.DeleteFunc(planned.Changes, func(c lifecycle.Change) bool { return c.Field == field })
		planned.Changes = append(planned.Changes, lifecycle.Change{Field: field, New: value})
	}
}

// formatSpecField formats a scalar or a reference for display. field is a dotted path below spec, such as
// "memberUser.username". The result is empty if the field is not set.
func formatSpecField(resource *unstructured.Unstructured, field string) string {
	path := strings.Split("spec."+field, ".")

	switch value := values.At(resource.Object, path...).(type) {
	case nil:
		return ""
	case string:
		return strconv.Quote(value)
	case float64:
		// The default format would print a storage limit with an exponent.
		return fmt.Sprintf("%.0f", value)
	case map[string]any:
		return formatReference(value)
	default:
		return fmt.Sprint(value)
	}
}

// formatReference returns NAMESPACE/NAME, or only NAME for a reference without a namespace.
func formatReference(ref map[string]any) string {
	qualifiedName := values.StringAt(ref, "namespace") + "/" + values.StringAt(ref, "name")
	return strings.TrimPrefix(qualifiedName, "/")
}

// formatSchedule formats spec.schedule for display, such as `Custom "0 0 3 * * *"`.
func formatSchedule(resource *unstructured.Unstructured) string {
	scheduleType := values.StringAt(resource.Object, "spec", "schedule", "type")
	cron := formatSpecField(resource, "schedule.cron")
	return strings.TrimSpace(scheduleType + " " + cron)
}
