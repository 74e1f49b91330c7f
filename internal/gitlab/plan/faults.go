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

// prometheusSubchart is the folder of the Prometheus that GitLab's chart installs by default.
const prometheusSubchart = "gitlab/charts/prometheus/"

// referenceFaults reports the entries of spec.chart.valuesFrom that are invalid, unavailable or only partly read,
// or that set a key twice.
func referenceFaults(in Inputs) []finding.Fault {
	var faults []finding.Fault
	for _, ref := range in.References {
		switch {
		case ref.Invalid:
			fault := chartcheck.Fault(finding.Error, finding.ValuesReferenceInvalid, ref.Field, ref.Problem)
			faults = append(faults, fault.WithFix(ref.Fix))
		case ref.Problem != "" && ref.Incomplete():
			fault := chartcheck.Fault(finding.Warning, finding.ReferenceMissing, ref.Field, ref.Problem)
			faults = append(faults, fault.WithFix(ref.Fix))
		case len(ref.repeated) > 0:
			faults = append(faults, duplicateKeyFaults(in, ref)...)
		}

		// Like a syntax error, the warning tells every audience a line number, and nothing of the content.
		faults = append(faults, chartcheck.UnreadValues(ref.emptyLayer().OriginOf(nil), ref.unreadPart)...)
	}
	return faults
}

// emptyLayer returns a layer without values, whose origins point into the referenced object.
func (r Referenced) emptyLayer() values.Layer {
	return values.ReferenceTree(r.Field, r.Kind+" "+r.Name, r.Sensitive, nil).OfObject(r.Kind, r.Name)
}

// duplicateKeyFaults reports the keys that a ConfigMap or Secret sets twice. The keys are named only to an audience
// that may read the object, and a caller of the webhook is told nothing.
func duplicateKeyFaults(in Inputs, ref Referenced) []finding.Fault {
	if in.mayRead(ref) {
		return chartcheck.RepeatedValues(ref.emptyLayer(), ref.repeated)
	}
	if in.Audience == AnyCaller {
		return nil
	}

	const message = "sets a key twice in one map, and the first is dropped"
	fault := chartcheck.Fault(finding.Warning, finding.FieldDuplicate, ref.Field, message).
		WithFix(finding.Fix{When: "to see the key", Do: "give that object to portcullis validate"})
	return []finding.Fault{fault}
}

// shadowFaults warns of shadowed values, which have no effect because a source with higher precedence replaces them.
func shadowFaults(shadows []values.Shadow) []finding.Fault {
	faults := make([]finding.Fault, 0, len(shadows))
	for _, shadow := range shadows {
		message, remedy := shadow.Explain()
		if shadow.Kind == values.OverrideReplaced && shadow.Path.Within(values.Path{"gitlab-runner"}) {
			remedy += ", and install the Runner from its own chart (docs/gitlab/configure.md#add-a-runner)"
		}

		fault := chartcheck.Fault(finding.Warning, shadowCode(shadow.Kind), "", message)
		faults = append(faults, fault.Advise(remedy).At(shadow.Origin()))
	}
	return faults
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

// releaseFaults reports the rendered objects that the operator will not or cannot apply, and the release's missing
// prerequisites.
func releaseFaults(p *Plan) []finding.Fault {
	faults := slices.Concat(boundaryFaults(p), prerequisiteFaults(p))

	skippedByKind := map[string][]string{}
	unservedByKind := map[string][]string{}
	skipsPrometheus := false
	for _, obj := range p.Rendered.Objects {
		gvk := obj.GroupVersionKind()
		if _, neverApplied := object.NeverApplied(obj); neverApplied {
			skippedByKind[gvk.Kind] = append(skippedByKind[gvk.Kind], obj.GetName())
			if strings.HasPrefix(p.Rendered.Templates[object.RefOf(obj)], prometheusSubchart) {
				skipsPrometheus = true
			}
		} else if isKnownUnserved(p.Capabilities, gvk) {
			kind := object.KindKey(gvk)
			unservedByKind[kind] = append(unservedByKind[kind], obj.GetName())
		}
	}

	if len(skippedByKind) > 0 {
		faults = append(faults, skippedObjectsFault(skippedByKind, skipsPrometheus))
	}
	for _, kind := range slices.Sorted(maps.Keys(unservedByKind)) {
		faults = append(faults, unservedKindFault(kind, unservedByKind[kind]))
	}
	return faults
}

// skippedObjectsFault warns of the RBAC objects and CRDs that an administrator has to create.
func skippedObjectsFault(namesByKind map[string][]string, skipsPrometheus bool) finding.Fault {
	category := "RBAC objects"
	if len(namesByKind["CustomResourceDefinition"]) > 0 {
		category = "RBAC objects or CRDs"
	}

	objectList := formatObjectList(namesByKind)
	message := "for security, the operator never applies a chart's " + category + ", so it skips " + objectList

	fault := chartcheck.Fault(finding.Warning, finding.ObjectSkipped, "spec", message)
	fault.Subject = fmt.Sprintf(keySkipped, objectList)
	if skipsPrometheus {
		fault = fault.WithFix(finding.Fix{
			When: "if you do not need the bundled Prometheus",
			Do:   "set spec.chart.values.prometheus.install to false",
		})
	}
	return fault.WithFix(finding.Fix{
		When: "unless they exist already", // The operator may not read RBAC objects.
		Do:   "have an administrator create them (FILE is this manifest, DIR is a folder with its chart):",
		Copy: "portcullis render --rbac -f FILE --charts DIR -n NAMESPACE | kubectl apply -f -",
	})
}

// formatObjectList lists objects as "Role a, b; RoleBinding c".
// The list is part of status.skippedObjectsDigest, so its format must not change.
func formatObjectList(namesByKind map[string][]string) string {
	parts := make([]string, 0, len(namesByKind))
	for _, kind := range slices.Sorted(maps.Keys(namesByKind)) {
		parts = append(parts, kind+" "+strings.Join(namesByKind[kind], ", "))
	}
	return strings.Join(parts, "; ")
}

func unservedKindFault(kind string, names []string) finding.Fault {
	message := fmt.Sprintf("the cluster does not serve %s, so %s cannot be applied", kind, strings.Join(names, ", "))
	return chartcheck.Fault(finding.Warning, finding.KindNotServed, "spec", message).
		Advise("install that API").
		Advise("turn the component off in spec.chart.values")
}

// isKnownUnserved reports whether a complete API discovery shows that the cluster does not serve the kind.
func isKnownUnserved(capabilities Capabilities, gvk schema.GroupVersionKind) bool {
	discoveryComplete := !capabilities.Assumed && !capabilities.Partial
	return discoveryComplete && !serves(capabilities, gvk)
}

// serves reports whether the capabilities list the kind.
func serves(capabilities Capabilities, gvk schema.GroupVersionKind) bool {
	return slices.Contains(capabilities.APIVersions, gvk.GroupVersion().String()+"/"+gvk.Kind)
}
