package schema

import (
	"fmt"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// IgnoredConditions warns about a global value that is meant to enable or disable a subchart, but that Helm ignores
// because it is set below a dependency. For example, a chart that wraps GitLab's chart must set
// global.gatewayApi.installEnvoy, and not gitlab.global.gatewayApi.installEnvoy.
//
// Helm's own dependency processing confirms both the mistake and the fix, so nothing is rendered.
func (k *Checker) IgnoredConditions(c *chart.Chart, effective values.Effective) []finding.Fault {
	chartPlan, err := k.plan(c)
	if err != nil {
		return nil // Check reports a chart that does not load.
	}

	var faults []finding.Fault
	for _, condition := range collectGlobalConditions(chartPlan.root, nil) {
		nestedPath, wantEnabled := condition.findNestedSetting(effective)
		if nestedPath == nil || chartPlan.isSubchartEnabled(effective, condition.subchart) == wantEnabled {
			continue
		}

		corrected := effective.With(condition.valuePath, wantEnabled)
		if chartPlan.isSubchartEnabled(corrected, condition.subchart) != wantEnabled {
			continue // Something else decides, such as an earlier condition or a disabled parent.
		}

		// Several subcharts can have the same condition.
		fault := condition.ignoredWarning(wantEnabled).At(effective.Origin(nestedPath))
		isReported := slices.ContainsFunc(faults, func(other finding.Fault) bool { return other.Field == fault.Field })
		if !isReported {
			faults = append(faults, fault)
		}
	}

	return faults
}

// globalCondition is the condition of a dependency in Chart.yaml that refers to a global value.
type globalCondition struct {
	// subchart lists the chart names that lead from the top chart to the dependency.
	subchart values.Path
	// valuePath is the path of the global value, such as global.gatewayApi.installEnvoy.
	valuePath values.Path
}

// collectGlobalConditions returns the global conditions of all direct and indirect subcharts of a chart.
func collectGlobalConditions(parent *outline, parentPath values.Path) []globalCondition {
	var found []globalCondition
	for _, child := range parent.subcharts {
		childPath := join(parentPath, child.name)
		for _, condition := range child.switches {
			if strings.HasPrefix(condition, chartutil.GlobalKey+".") {
				found = append(found, globalCondition{subchart: childPath, valuePath: strings.Split(condition, ".")})
			}
		}
		found = append(found, collectGlobalConditions(child.of, childPath)...)
	}

	return found
}

// findNestedSetting returns the outermost path below a dependency that sets the condition, and the value there.
// The path is nil if there is no such setting, or if the top level sets the condition too and so overrides it.
func (c globalCondition) findNestedSetting(effective values.Effective) (path values.Path, enabled bool) {
	if effective.SetAnywhere(c.valuePath) {
		return nil, false
	}

	for depth := 1; depth < len(c.subchart); depth++ {
		nestedPath := join(c.subchart[:depth], c.valuePath...)
		value, _ := effective.Lookup(nestedPath)
		if setting, isBool := value.(bool); isBool {
			return nestedPath, setting
		}
	}

	return nil, false
}

// ignoredWarning returns the warning that Helm does the opposite of the user's setting.
func (c globalCondition) ignoredWarning(wantEnabled bool) finding.Fault {
	helmAction := "installs"
	if wantEnabled {
		helmAction = "leaves out"
	}
	message := fmt.Sprintf("Helm ignores this switch here and %s subchart %s", helmAction, dotted(c.subchart))

	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.UnknownValue,
		Message:  message,
		Value:    finding.Digest(message),
	}
	return fault.Advise(fmt.Sprintf("set %s at the top level of the values", c.valuePath))
}

// isSubchartEnabled reports whether Helm's dependency processing keeps a subchart, given the values.
func (p *plan) isSubchartEnabled(effective values.Effective, subchartPath values.Path) bool {
	selection := p.variant(effective.Values())
	isProcessed := selection.root != nil
	return isProcessed && p.firstDisabled(selection, subchartPath) == nil
}
