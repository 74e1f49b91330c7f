package rules

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// permissions are the actions that Harbor 2.16 lets a robot have, by place and resource.
func permissions(place string) map[string]string {
	const all = "create read update delete list"
	if place == "system" {
		return map[string]string{
			"audit-log": "list", "preheat-instance": all, "replication-policy": all, "registry": all, "scanner": all, "user": all, "user-group": all,
			"project": "list create", "replication": "read create list", "replication-adapter": "list", "scan-all": "read update stop create",
			"system-volumes": "read", "garbage-collection": "read create list update stop", "purge-audit": "read create list update stop",
			"jobservice-monitor": "list stop", "label": "read create delete update", "security-hub": "read list", "catalog": "read",
			"quota": "read list update", "robot": "create read list delete", "ldap-user": "create list",
		}
	}
	return map[string]string{
		"log": "list", "project": "read delete update", "metadata": all, "preheat-policy": all, "notification-policy": all, "tag-retention": all,
		"label": all, "member": all, "repository": "read update delete list pull push", "artifact": "read create list delete",
		"scan": "create read stop", "sbom": "create read stop", "tag": "create list delete", "accessory": "list", "artifact-addition": "read",
		"artifact-label": "create delete", "scanner": "create read", "immutable-tag": "create delete list update", "quota": "read",
		"robot": "create read list delete", "export-cve": "create read",
	}
}

// permissionFaults refuses what no robot may do. A later Harbor may allow more, so a resource that is not known only warns.
func permissionFaults(u *unstructured.Unstructured) []finding.Fault {
	entries, _, err := unstructured.NestedSlice(u.Object, "spec", "permissions")
	if err != nil {
		return nil
	}
	var out []finding.Fault
	for i, entry := range entries {
		permission, _ := entry.(map[string]any)
		place, _ := permission["kind"].(string)
		access, _ := permission["access"].([]any)
		for j, one := range access {
			written, _ := one.(map[string]any)
			resource, _ := written["resource"].(string)
			action, _ := written["action"].(string)
			if f, wrong := permissionFault(place, resource, action); wrong {
				f.Field = fmt.Sprintf("spec.permissions[%d].access[%d].%s", i, j, f.Field)
				out = append(out, f)
			}
		}
	}
	return out
}

func permissionFault(place, resource, action string) (finding.Fault, bool) {
	if place != "system" && place != "project" || resource == "" || action == "" {
		return finding.Fault{}, false // The definition refuses it.
	}
	known := permissions(place)
	actions, ok := known[resource]
	if !ok {
		names := make([]string, 0, len(known))
		for name := range known {
			names = append(names, name)
		}
		slices.Sort(names)
		f := fault(finding.PermissionUnknown, "resource", place+"/"+resource, fmt.Sprintf(
			"unsupported resource %q for kind %s", resource, place))
		f = f.WithNote("allowed: " + strings.Join(names, ", "))
		if resource != "*" {
			f = f.Lower(finding.Because("a newer Harbor may have it"))
		}
		return f, true
	}
	if slices.Contains(strings.Fields(actions), action) {
		return finding.Fault{}, false
	}

	f := fault(finding.PermissionUnknown, "action", place+"/"+resource+"/"+action, fmt.Sprintf(
		"unsupported action %q for resource %s", action, resource))
	return f.WithNote("allowed: " + strings.ReplaceAll(actions, " ", ", ")), true
}
