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

// addSpecValues completes the values of a creation with what the object is and whom it is for. An
// adapter compares these fields as ids or not at all, and none is secret.
func addSpecValues(u *unstructured.Unstructured, planned *lifecycle.Planned) {
	if planned.Action != lifecycle.Create {
		return
	}

	for _, field := range []string{
		"name", "type", "level", "scope", "duration", "storage_limit", "groupName", "groupType", "ldapGroupDN", "memberUser.username",
		"memberUser.userRef", "memberGroup.groupClaimRef", "projectRef", "registryRef", "sourceRegistryRef", "destinationRegistryRef", "dryRun",
	} {
		value := specValue(u, field)
		if value == "" || value == "false" {
			continue
		}
		planned.Changes = slices.DeleteFunc(planned.Changes, func(c lifecycle.Change) bool { return c.Field == field })
		planned.Changes = append(planned.Changes, lifecycle.Change{Field: field, New: value})
	}
}

// specValue shows a text, a number or a reference. It is empty for a field that the spec does not have.
func specValue(u *unstructured.Unstructured, field string) string {
	switch value := values.At(u.Object, strings.Split("spec."+field, ".")...).(type) {
	case nil:
		return ""
	case string:
		return strconv.Quote(value)
	case float64:
		return fmt.Sprintf("%.0f", value)
	case map[string]any:
		return strings.TrimPrefix(values.StringAt(value, "namespace")+"/"+values.StringAt(value, "name"), "/")
	default:
		return fmt.Sprint(value)
	}
}

// scheduleOf shows the schedule of a job.
func scheduleOf(u *unstructured.Unstructured) string {
	return strings.TrimSpace(
		values.StringAt(u.Object, "spec", "schedule", "type") + " " + specValue(u, "schedule.cron"),
	)
}
