package deploy

import (
	"maps"
	"slices"
)

// RelevantSpec returns the fields of a Flux or Argo CD resource's spec that may change which objects a cluster gets.
// It drops the fields about timing, health, history and credentials, so that an edit of "interval" is no change.
func RelevantSpec(resource map[string]any) map[string]any {
	irrelevantFields := []string{
		"interval", "retryInterval", "timeout", "dependsOn",
		"wait", "healthChecks", "healthCheckExprs",
		"maxHistory", "revisionHistoryLimit", "info",
		"secretRef", "certSecretRef", "proxySecretRef",
	}

	original, _ := resource["spec"].(map[string]any)
	spec := maps.Clone(original)
	maps.DeleteFunc(spec, func(field string, _ any) bool { return slices.Contains(irrelevantFields, field) })

	syncPolicy, hasSyncPolicy := spec["syncPolicy"].(map[string]any)
	if !hasSyncPolicy {
		return spec
	}

	// A syncPolicy that only configures retries must equal no syncPolicy.
	syncPolicy = maps.Clone(syncPolicy)
	delete(syncPolicy, "retry")
	if len(syncPolicy) == 0 {
		delete(spec, "syncPolicy")
	} else {
		spec["syncPolicy"] = syncPolicy
	}
	return spec
}
