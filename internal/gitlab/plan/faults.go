package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func referenceFaults(in Inputs) []finding.Fault {
	var out []finding.Fault
	for _, r := range in.References {
		switch {
		case r.Invalid:
			out = append(out, chartcheck.Fault(finding.Error, finding.ValuesReferenceInvalid, r.Field, r.Problem))
		case r.Problem != "" && r.Incomplete():
			out = append(
				out,
				chartcheck.Fault(finding.Warning, finding.ReferenceMissing, r.Field, r.Problem).WithFix(r.Fix),
			)
		case len(r.repeated) > 0 && in.mayRead(r):
			layer := values.ReferenceTree(r.Field, r.Kind+" "+r.Name, r.Sensitive, nil).OfObject(r.Kind, r.Name)
			out = append(out, chartcheck.RepeatedValues(layer, r.repeated)...)
		case len(r.repeated) > 0 && in.Audience != AnyCaller:
			f := chartcheck.Fault(
				finding.Warning,
				finding.FieldDuplicate,
				r.Field,
				"sets a key twice in one map, and the first is dropped",
			)
			out = append(out, f.WithFix(finding.Fix{
				When: "to see the key",
				Do:   "give that object to portcullis validate",
			}))
		}
	}

	return out
}

func shadowFaults(effective values.Effective) []finding.Fault {
	shadows := effective.Shadows()
	out := make([]finding.Fault, 0, len(shadows))
	for _, s := range shadows {
		problem, remedy := s.Explain()
		if s.Kind == values.OverrideReplaced && s.Path.Within(values.Path{"gitlab-runner"}) {
			remedy += ", and install the Runner from its own chart (docs/gitlab/configure.md#add-a-runner)"
		}
		out = append(
			out,
			chartcheck.Fault(finding.Warning, shadowCode(s.Kind), "", problem).Advise(remedy).At(s.Origin()),
		)
	}
	return out
}

func shadowCode(kind values.ShadowKind) finding.Code {
	switch kind {
	case values.OverrideReplaced:
		return finding.OverriddenValue
	case values.TableReplaced:
		return finding.TableReplaced
	case values.FieldShadowed:
		return finding.ShadowedField
	}
	return finding.ShadowedField
}

// releaseFaults says what the rendered objects show.
func releaseFaults(p *Plan) []finding.Fault {
	out := slices.Concat(boundaryFaults(p), needFaults(p))
	skipped := map[string][]string{}
	unserved := map[string][]string{}
	for _, o := range p.Rendered.Objects {
		gvk := o.GroupVersionKind()
		if _, never := object.NeverApplied(o); never {
			skipped[gvk.Kind] = append(skipped[gvk.Kind], o.GetName())
		} else if !p.Capabilities.Assumed && !p.Capabilities.Partial && !serves(p.Capabilities, gvk) {
			key := object.KindKey(gvk)
			unserved[key] = append(unserved[key], o.GetName())
		}
	}

	if len(skipped) > 0 {
		what := "RBAC objects"
		if len(skipped["CustomResourceDefinition"]) > 0 {
			what = "RBAC objects or CRDs"
		}

		f := chartcheck.Fault(finding.Warning, finding.ObjectSkipped, "spec",
			"for security, the operator never applies a chart's "+what+", so it skips "+listed(skipped))
		f = f.WithFix(finding.Fix{
			Do:   "have an administrator create them (FILE is this manifest, DIR is a folder with its chart):",
			Copy: "portcullis render --rbac -f FILE --charts DIR -n NAMESPACE | kubectl apply -f -",
		})
		f.Subject = fmt.Sprintf(keySkipped, listed(skipped))
		out = append(out, f)
	}

	for _, kind := range slices.Sorted(maps.Keys(unserved)) {
		out = append(out, chartcheck.Fault(finding.Warning, finding.KindNotServed, "spec", fmt.Sprintf(
			"the cluster does not serve %s, so %s cannot be applied", kind, strings.Join(unserved[kind], ", "))).
			Advise("install that API").Advise("turn the component off in spec.chart.values"))
	}

	return out
}

func serves(c Capabilities, gvk schema.GroupVersionKind) bool {
	return slices.Contains(c.APIVersions, gvk.GroupVersion().String()+"/"+gvk.Kind)
}

// listed is part of a stored key, so its format has to stay.
func listed(names map[string][]string) string {
	parts := make([]string, 0, len(names))
	for _, kind := range slices.Sorted(maps.Keys(names)) {
		parts = append(parts, kind+" "+strings.Join(names[kind], ", "))
	}
	return strings.Join(parts, "; ")
}
