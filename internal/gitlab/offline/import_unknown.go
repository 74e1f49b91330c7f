//go:build bridge

package offline

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// unreadReferences returns the entries of valuesFrom whose values are not known, as a GitLabCore holds them.
func (f *fluxRelease) unreadReferences() []any {
	if f == nil {
		return nil
	}
	out := make([]any, len(f.unread))
	for n, ref := range f.unread {
		out[n] = map[string]any{"kind": string(ref.Kind), "name": ref.Name, "valuesKey": ref.Key()}
	}
	return out
}

// withoutGuesses drops the errors at values that Flux substitutes or decrypts, and makes warnings
// of those that such values may cause. References that were not read have a warning of their own.
func (i *Import) withoutGuesses(faults []finding.Fault) []finding.Fault {
	if i.flux == nil {
		return faults
	}

	all := i.allValues()
	faults = slices.DeleteFunc(faults, func(f finding.Fault) bool {
		if f.Code == finding.ReferenceMissing && strings.HasPrefix(f.Field, "spec.chart.valuesFrom") {
			return true
		}
		below, inValues := strings.CutPrefix(f.Field, valuesField+".")
		value, _ := values.LookupField(all, below)
		return inValues && f.Severity == finding.Error && values.IsScalar(value) && values.Unknown(value)
	})
	return finding.Soften(
		faults,
		finding.Because("this may change once the variables of the values are known"),
		func(f finding.Fault) bool {
			return f.Code == finding.RenderFailed && values.Unknown(all)
		},
	)
}

// unknownInputs names what Helm has rendered the release from, and the import does not know.
func (i *Import) unknownInputs() []string {
	if i.flux == nil {
		return nil
	}
	names := linesOf(i.flux.unread, func(ref v2alpha1.ValuesReference) string {
		return string(ref.Kind) + " " + ref.Name
	})
	return slices.Compact(append(names, i.flux.lostInputs...))
}
