package binding

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Values returns the chart's value at a dotted path, or else its default.
type Values func(path string) any

// NotUnderstood is a component that is enabled, but whose objects are missing something that a guard reads.
type NotUnderstood struct {
	Component string
	// Missing is what was not found, and Guards what is not checked without it.
	Missing, Guards []string
}

// NotUnderstood returns the components of a render whose guards are off. Operator adds what only
// the operator's upgrades need.
func (f *Files) NotUnderstood(
	objects []*unstructured.Unstructured,
	namespace string,
	chartValues Values,
	operator bool,
) []NotUnderstood {
	r := f.read(objects, namespace, chartValues)
	// A chart without GitLab's switches makes no promise about its components, beyond the settings that they mount.
	_, hasSwitches := r.value("gitlab.migrations.enabled").(bool)
	var out []NotUnderstood
	for _, c := range r.components() {
		if len(c.workloads) == 0 && (!c.switchedOn || !hasSwitches) {
			continue
		}

		found := NotUnderstood{Component: c.name}
		for _, fact := range c.facts {
			expected := (hasSwitches || fact.isSettings) && (operator || !fact.ofOperator)
			if fact.missing && expected &&
				!slices.Contains(r.set.Unread, fact.what) { // NotRead names a file that does not parse.
				found.Missing = append(found.Missing, fact.what)
				found.Guards = append(found.Guards, fact.guard)
			}
		}

		found.Missing = slices.Compact(found.Missing)
		if len(c.workloads) == 0 {
			found.Missing = []string{"its workload"}
		}
		if len(found.Guards) > 0 {
			out = append(out, found)
		}
	}

	return out
}

// Fault returns the finding without its field. Chart says which one it is about, such as "this
// chart". It quotes no value.
func (n NotUnderstood) Fault(chart string) finding.Fault {
	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NotCompared,
		Message: fmt.Sprintf("%s is not understood in %s (not found: %s), so nothing guards %s",
			n.Component, chart, strings.Join(n.Missing, ", "), strings.Join(n.Guards, ", or ")),
		Remedy: "review such changes yourself",
		Fixes:  []finding.Fix{{When: "unless a value such as nameOverride causes this", Do: "update Portcullis"}},
	}
}
