package deploy

import (
	"maps"
	"slices"
)

// RelevantSpec returns the spec of an owner or a source without the fields that only say when it is
// reconciled, how long it waits and how it logs in. Any other field may change which objects a
// cluster gets.
func RelevantSpec(resource map[string]any) map[string]any {
	harmless := []string{
		"interval", "retryInterval", "timeout", "wait", "dependsOn", "healthChecks", "healthCheckExprs", "maxHistory",
		"secretRef", "certSecretRef", "proxySecretRef", "info", "revisionHistoryLimit",
	}
	spec, _ := resource["spec"].(map[string]any)
	spec = maps.Clone(spec)
	maps.DeleteFunc(spec, func(field string, _ any) bool { return slices.Contains(harmless, field) })
	if policy, ok := spec["syncPolicy"].(map[string]any); ok {
		policy = maps.Clone(policy)
		delete(policy, "retry")
		spec["syncPolicy"] = policy
		if len(policy) == 0 {
			delete(spec, "syncPolicy")
		}
	}

	return spec
}
