//go:build bridge

package offline

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// allowForUnknownValues adjusts the findings of an imported HelmRelease whose final values only the cluster knows.
// Flux substitutes variables such as ${DOMAIN} and decrypts values, so an error about such a placeholder may be false.
func (imp *Import) allowForUnknownValues(faults []finding.Fault) []finding.Fault {
	if imp.flux == nil {
		return faults
	}
	chartValues := imp.allValues()

	faults = slices.DeleteFunc(faults, func(fault finding.Fault) bool {
		return isAboutUnreadReference(fault) || isErrorAtPlaceholder(fault, chartValues)
	})

	// Any placeholder may have caused a failed render, so that error becomes a warning.
	reason := finding.Because("this may change once the variables of the values are known")
	return finding.Soften(faults, reason, func(fault finding.Fault) bool {
		return fault.Code == finding.RenderFailed && values.Unknown(chartValues)
	})
}

// isAboutUnreadReference reports whether a fault is about a missing source of valuesFrom.
// The import prints its own warning for each of these sources.
func isAboutUnreadReference(fault finding.Fault) bool {
	return fault.Code == finding.ReferenceMissing && strings.HasPrefix(fault.Field, "spec.chart.valuesFrom")
}

// isErrorAtPlaceholder reports whether a fault is an error about a single value that Flux will still replace.
func isErrorAtPlaceholder(fault finding.Fault, chartValues map[string]any) bool {
	field, isChartValue := strings.CutPrefix(fault.Field, valuesField+".")
	if !isChartValue || fault.Severity != finding.Error {
		return false
	}

	value, _ := values.LookupField(chartValues, field)
	return values.IsScalar(value) && values.Unknown(value)
}

// unreadValuesFrom returns the ConfigMaps and Secrets that the import could not read, as unstructured entries for
// a GitLabCore's spec.chart.valuesFrom.
func (imp *Import) unreadValuesFrom() []any {
	if imp.flux == nil {
		return nil
	}

	entries := make([]any, len(imp.flux.unreadReferences))
	for i, ref := range imp.flux.unreadReferences {
		entries[i] = map[string]any{"kind": string(ref.Kind), "name": ref.Name, "valuesKey": ref.Key()}
	}
	return entries
}

// unknownInputs names the sources of values that Flux has used and the import could not read, such as an encrypted
// Secret. The report lists them, because the comparison of the objects is incomplete without them.
func (imp *Import) unknownInputs() []string {
	if imp.flux == nil {
		return nil
	}

	names := formatEach(imp.flux.unreadReferences, func(ref v2alpha1.ValuesReference) string {
		return string(ref.Kind) + " " + ref.Name
	})
	names = append(names, imp.flux.unsupportedInputs...)
	return slices.Compact(names)
}
