package binding

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// NotUnderstood describes an enabled component of GitLab that cannot be fully checked. The checks rely on internal
// details of the chart, such as the names of files and containers, which a new chart version can change.
// Reporting such a component keeps a dangerous update from passing silently.
type NotUnderstood struct {
	// Component is the name of the component, such as "Rails".
	Component string
	// Missing lists the details that were not found, such as "the mount of secrets.yml".
	Missing []string
	// Guards lists the data and steps that go unchecked as a result, such as "the Rails keys".
	Guards []string
}

// NotUnderstood returns the components of a rendered release that cannot be fully checked.
// If forOperator is true, it also requires the details that only the operator's upgrades need.
func (f *Files) NotUnderstood(
	objects []*unstructured.Unstructured,
	namespace string,
	chartValues Values,
	forOperator bool,
) []NotUnderstood {
	r := f.newReader(objects, namespace)
	r.readBindings(chartValues)

	// A chart without GitLab's usual switches need not have the usual components.
	// Only the Rails settings that its pods mount are expected of such a chart.
	_, hasUsualSwitches := r.chartValue("gitlab.migrations.enabled").(bool)
	isExpected := func(detail fact) bool {
		if detail.operatorOnly && !forOperator {
			return false
		}
		return hasUsualSwitches || detail.isRailsSettings
	}

	var reports []NotUnderstood
	for _, c := range r.listComponents() {
		expectsWorkload := c.enabled && hasUsualSwitches
		if len(c.workloads) == 0 && !expectsWorkload {
			continue
		}

		if report := r.checkComponent(c, isExpected); len(report.Guards) > 0 {
			reports = append(reports, report)
		}
	}

	return reports
}

// checkComponent collects the expected details that are missing from a component.
func (r *reader) checkComponent(c component, isExpected func(fact) bool) NotUnderstood {
	report := NotUnderstood{Component: c.name}
	for _, detail := range c.facts {
		if !detail.missing || !isExpected(detail) {
			continue
		}
		if slices.Contains(r.set.Unread, detail.name) {
			continue // UnparsedFileFaults reports a file that exists but cannot be parsed.
		}

		report.Missing = append(report.Missing, detail.name)
		report.Guards = append(report.Guards, detail.protects)
	}

	if len(c.workloads) == 0 {
		report.Missing = []string{"its workload"}
	} else {
		report.Missing = slices.Compact(report.Missing) // Two checks can need the same container.
	}
	return report
}

// Fault returns the warning for the component, whose field the caller must set. chartPhrase names the chart in the
// message, such as "this chart". The message quotes no chart values.
func (n NotUnderstood) Fault(chartPhrase string) finding.Fault {
	missing := strings.Join(n.Missing, ", ")
	unchecked := strings.Join(n.Guards, ", or ")
	message := fmt.Sprintf("%s is not understood in %s (not found: %s), so nothing guards %s",
		n.Component, chartPhrase, missing, unchecked)

	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NotCompared,
		Message:  message,
		Remedy:   "review such changes yourself",
		Fixes:    []finding.Fix{{When: "unless a value such as nameOverride causes this", Do: "update Portcullis"}},
	}
}
