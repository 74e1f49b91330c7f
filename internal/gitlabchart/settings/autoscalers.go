package settings

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// autoscalerRules finds the limits that only the template for KEDA reads. Webservice, Pages and the
// registry do read them under hpa.
func autoscalerRules() []rule {
	onlyForKEDA := func(at string) rule {
		return rule{
			at:       at,
			severity: finding.Warning,
			absent:   true,
			broken:   when(isIgnoredLimit),
			problem:  "has no effect, because only the template for KEDA reads it and KEDA is off",
			remedy:   "move it up one level, beside hpa",
			source:   "the chart's hpa.yaml",
		}
	}
	return []rule{onlyForKEDA("gitlab.*.hpa.*"), onlyForKEDA("gitlab.sidekiq.pods.*.hpa.*")}
}

func isIgnoredLimit(s setting) bool {
	if !oneOf(s.path[1], "sidekiq", "gitlab-shell", "kas") || !oneOf(s.key(), "minReplicas", "maxReplicas") ||
		!s.written() {
		return false
	}

	component := s.top("gitlab").child(s.path[1])
	if component.get("enabled").off() || (component.key() == "kas" && s.top("global.kas.enabled").off()) {
		return false
	}

	scopes := append(component.get("pods").children(), component, s.top("global"))
	if slices.ContainsFunc(scopes, func(scope setting) bool { return scope.get("keda.enabled").on() }) {
		return false
	}

	hpa := setting{release: s.release, path: s.path[:len(s.path)-1]}
	applied := hpa.sibling(s.key())
	if !applied.on() {
		applied = component.child(s.key())
	}

	return applied.text() != s.text()
}
