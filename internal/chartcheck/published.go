package chartcheck

import (
	"slices"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// IsPublished reports whether only a chart's publisher controls the output of a template. That is so if the template's
// chart or subchart comes from a chart repository, and the user does not patch the output.
// The user cannot edit such a template, so warnings about its harmless flaws are marked as minor.
func (r Release) IsPublished(template string) bool {
	if r.Patched {
		return false
	}
	if r.Published {
		return true
	}

	// The user's own chart can still have published dependencies.
	subchartPath := render.InSubchart(template, nil)
	return len(subchartPath) > 0 && r.isRemoteDependency(subchartPath[0])
}

// isRemoteDependency reports whether Chart.yaml takes the dependency with this name or alias from a chart repository.
func (r Release) isRemoteDependency(name string) bool {
	loaded, err := r.Chart.Shared()
	if err != nil {
		return false // CheckValues reports a chart that does not load.
	}

	return slices.ContainsFunc(loaded.Metadata.Dependencies, func(dependency *helmchart.Dependency) bool {
		hasName := dependency.Name == name || dependency.Alias == name
		isRemote := dependency.Repository != "" && !strings.HasPrefix(dependency.Repository, "file://")
		return hasName && isRemote
	})
}

// isPublishersUnknownField reports whether a problem is an unknown field that a published template adds by itself, and
// that the API server merely drops.
func (r Release) isPublishersUnknownField(p objectProblem) bool {
	isDroppedField := p.Code == finding.FieldUnknown && p.Note == objectcheck.DroppedByServer && len(p.Path) > 0
	if !isDroppedField || !r.IsPublished(p.template) {
		return false
	}

	// A template that prints a whole map also prints the chart's own "enabled" key, even if the user has set it.
	fieldName := lastKey(p.Path)
	if fieldName == "enabled" {
		return true
	}

	isSetInValues := values.Any(r.Effective.Values(), nil, func(path values.Path, _ any) bool {
		return len(path) > 0 && lastKey(path) == fieldName
	})
	return !isSetInValues
}

// isUnrequestedMonitorOrPort reports whether a problem is about a Prometheus monitor or an unused Service port that the
// user did not ask for. A value such as metrics.enabled asks for a monitor, but enabling a whole component does not.
func isUnrequestedMonitorOrPort(p tracedProblem, template string) bool {
	kind := p.Object.GetKind()
	isMonitor := kind == "ServiceMonitor" || kind == "PodMonitor"
	isUnusedPort := kind == "Service" && p.Code == finding.ReferenceMissing && !p.IsPortUsed

	// The object comes with the chart or subchart itself.
	chartEnabledPath := render.InSubchart(template, values.Path{"enabled"})
	if p.cause == nil || slices.Equal(p.cause, chartEnabledPath) {
		return isMonitor || isUnusedPort
	}

	_, isCausedByBool := p.causeValue.(bool)
	causeName := strings.ToLower(p.cause.String())
	asksForMonitoring := strings.Contains(causeName, "monitor") || strings.Contains(causeName, "metrics")
	return isMonitor && isCausedByBool && !asksForMonitoring
}
