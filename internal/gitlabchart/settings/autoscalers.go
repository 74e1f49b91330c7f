package settings

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// autoscalerRules report replica limits that the chart ignores, such as gitlab.sidekiq.hpa.maxReplicas.
//
// Webservice, Pages and the registry take their limits below "hpa". Sidekiq, GitLab Shell and KAS take them one level
// higher, and read the limits below "hpa" only if they are scaled by KEDA.
func autoscalerRules() []rule {
	return []rule{
		ignoredReplicaLimitRule("gitlab.*.hpa.*"),
		ignoredReplicaLimitRule("gitlab.sidekiq.pods.*.hpa.*"),
	}
}

func ignoredReplicaLimitRule(path string) rule {
	return rule{
		path:           path,
		severity:       finding.Warning,
		dependsOnUnset: true,
		violatedBy:     isIgnoredReplicaLimit,
		problem:        "has no effect, because only the template for KEDA reads it and KEDA is off",
		remedy:         "move it up one level, beside hpa",
		source:         "the chart's hpa.yaml",
	}
}

// isIgnoredReplicaLimit reports whether a key of "hpa" asks for a limit that the autoscaler does not get.
func isIgnoredReplicaLimit(limit setting) bool {
	componentName := limit.path[1] // The path starts with gitlab.COMPONENT.
	if !isOneOf(componentName, "sidekiq", "gitlab-shell", "kas") {
		return false
	}
	if !isOneOf(limit.key(), "minReplicas", "maxReplicas") || !limit.isExplicit() {
		return false
	}

	component := limit.fromRoot("gitlab").child(componentName)
	if isComponentDisabled(component) || usesKEDA(component) {
		return false
	}

	// The limit in effect is next to "hpa". A Sidekiq pod without one inherits the component's.
	hpa := limit.parent()
	effectiveLimit := hpa.sibling(limit.key())
	if !effectiveLimit.isTruthy() {
		effectiveLimit = component.child(limit.key())
	}
	return effectiveLimit.text() != limit.text()
}

// isComponentDisabled reports whether a component is turned off. KAS has a second, global switch.
func isComponentDisabled(component setting) bool {
	if component.get("enabled").isFalse() {
		return true
	}
	return component.key() == "kas" && component.fromRoot("global.kas.enabled").isFalse()
}

// usesKEDA reports whether KEDA is enabled for any of a component's pods, for the component, or globally.
func usesKEDA(component setting) bool {
	scopes := append(component.get("pods").children(), component, component.fromRoot("global"))
	return slices.ContainsFunc(scopes, func(scope setting) bool { return scope.get("keda.enabled").isTruthy() })
}
