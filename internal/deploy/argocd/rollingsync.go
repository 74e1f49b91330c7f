package argocd

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// LeftOutOfRollout reports whether an ApplicationSet has the strategy RollingSync, and none of its
// steps selects an Application. That strategy turns automated sync off, so only a person syncs such
// an Application.
func LeftOutOfRollout(set, application map[string]any) bool {
	strategy := values.At(set, "spec", "strategy")
	steps := values.MapsAt(strategy, "rollingSync", "steps")
	labels, _ := values.At(application, "metadata", "labels").(map[string]any)
	if values.StringAt(strategy, "type") != "RollingSync" || len(steps) == 0 || values.Unknown(strategy) ||
		values.Unknown(labels) {
		return false
	}
	return !slices.ContainsFunc(steps, func(step map[string]any) bool { return stepSelects(step, labels) })
}

func stepSelects(step, labels map[string]any) bool {
	for _, expression := range values.MapsAt(step, "matchExpressions") {
		label, has := labels[values.StringAt(expression, "key")].(string)
		listed, _ := expression["values"].([]any)
		matches := has && slices.Contains(listed, any(label))
		switch expression["operator"] {
		case "In":
			if !matches {
				return false
			}
		case "NotIn":
			if matches {
				return false
			}
		default: // Argo CD knows no other operator, and fails only the Applications that have the label.
			if has {
				return false
			}
		}
	}

	return true
}
