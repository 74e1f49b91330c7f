package gitops

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// misspelled checks the Helm fields of a kustomization file against Kustomize's types. Resources are checked against their CRDs.
func misspelled(u *unstructured.Unstructured) []finding.Fault {
	var out []finding.Fault
	for i, chart := range fields(u.Object).maps("helmCharts") {
		out = append(out, checkFields(u.GetKind(), item("helmCharts", i), chart, reflect.TypeFor[types.HelmChart]())...)
	}
	return append(out, checkFields(u.GetKind(), "helmGlobals", fields(u.Object).sub("helmGlobals"), reflect.TypeFor[types.HelmGlobals]())...)
}

func checkFields(kind, place string, table fields, of reflect.Type) []finding.Fault {
	known := map[string]string{}
	for f := range of.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		known[name] = typeName(f.Type)
	}
	var out []finding.Fault
	for _, name := range slices.Sorted(maps.Keys(table)) {
		if wanted := known[name]; wanted == "" {
			out = append(out, unknownField(kind, place+"."+name, finding.Nearest(name, slices.Sorted(maps.Keys(known)))))
		} else if got := reflect.TypeOf(table[name]); got != nil && typeName(got) != wanted {
			out = append(out, chartcheck.Fault(finding.Error, finding.FieldInvalid, place+"."+name, "must be "+wanted+", not "+typeName(got)))
		}
	}
	return out
}

func typeName(t reflect.Type) string {
	names := map[reflect.Kind]string{reflect.Map: "a map", reflect.Slice: "a list", reflect.String: "a string", reflect.Bool: "a boolean"}
	if name, ok := names[t.Kind()]; ok {
		return name
	}
	return "a number"
}

// unknownField is a warning for a name that is close to no other: a newer Kustomize may have it.
func unknownField(kind, field, near string) finding.Fault {
	if near != "" {
		return chartcheck.Fault(finding.Error, finding.FieldUnknown, field, "is not a field of "+kind).Advise("did you mean " + near + "?")
	}
	return chartcheck.Fault(finding.Warning, finding.FieldUnknown, field, "is not a known field of "+kind).
		WithNote("Kustomize refuses unknown fields")
}
