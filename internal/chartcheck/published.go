package chartcheck

import (
	"slices"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// IsPublished reports whether what a template renders is its publisher's work alone: it comes from
// a chart repository, with the chart or with a dependency of it, and no patch follows.
func (r Release) IsPublished(template string) bool {
	if r.Patched {
		return false
	}
	subchart := render.InSubchart(template, nil)
	if r.Published || len(subchart) == 0 {
		return r.Published
	}
	loaded, err := r.Chart.Shared()
	return err == nil && slices.ContainsFunc(loaded.Metadata.Dependencies, func(d *helmchart.Dependency) bool {
		isRemote := d.Repository != "" && !strings.HasPrefix(d.Repository, "file://")
		return isRemote && slices.Contains([]string{d.Name, d.Alias}, subchart[0])
	})
}

// isPublishersField reports whether a problem is a field that a published template adds by itself,
// and that the API server drops.
func (r Release) isPublishersField(p objectProblem) bool {
	if p.Code != finding.FieldUnknown || p.Note != objectcheck.DroppedByServer || len(p.Path) == 0 ||
		!r.IsPublished(p.template) {
		return false
	}
	key := p.Path[len(p.Path)-1]
	isWritten := values.Any(r.Effective.Values(), nil, func(at values.Path, _ any) bool {
		return len(at) > 0 && at[len(at)-1] == key
	})
	return !isWritten || key == "enabled" // Templates print their own switch with the rest of its map.
}

// isUnaskedFor reports whether a problem is about a monitor or a port of a Service that no written value asks for.
// A switch that brings a whole component does not ask for its monitor.
func isUnaskedFor(p crosscheck.Problem, template string, cause values.Path, written any) bool {
	isMonitor := slices.Contains([]string{"ServiceMonitor", "PodMonitor"}, p.Object.GetKind())
	isPort := p.Object.GetKind() == "Service" && p.Code == finding.ReferenceMissing && !p.Used
	if cause == nil || slices.Equal(cause, render.InSubchart(template, values.Path{"enabled"})) {
		return isMonitor || isPort
	}
	_, isSwitch := written.(bool)
	path := strings.ToLower(cause.String())
	return isMonitor && isSwitch && !strings.Contains(path, "monitor") && !strings.Contains(path, "metrics")
}
