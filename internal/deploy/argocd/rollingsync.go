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
	if values.StringAt(strategy, "type") != "RollingSync" || len(steps) == 0 {
		return false
	}

	// With a placeholder on either side, any step may select the Application.
	labels, _ := values.At(application, "metadata", "labels").(map[string]any)
	if values.Unknown(strategy) || values.Unknown(labels) {
		return false
	}

	return !slices.ContainsFunc(steps, func(step map[string]any) bool { return stepSelects(step, labels) })
}

func stepSelects(step, labels map[string]any) bool {
	for _, expression := range values.MapsAt(step, "matchExpressions") {
		if !expressionSelects(expression, labels) {
			return false
		}
	}
	return true
}

func expressionSelects(expression, labels map[string]any) bool {
	value, hasLabel := labels[values.StringAt(expression, "key")].(string)
	listedValues, _ := expression["values"].([]any)
	isListed := hasLabel && slices.Contains(listedValues, any(value))

	switch expression["operator"] {
	case "In":
		return isListed
	case "NotIn":
		return !isListed
	default: // Argo CD knows no other operator, and fails only the Applications that have the label.
		return !hasLabel
	}
}
