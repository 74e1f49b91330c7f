package report

import (
	"reflect"
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// unmaskedTypes hold text of the repository in which secrets are not yet masked.
var unmaskedTypes = []reflect.Type{
	reflect.TypeFor[lint.Result](),
	reflect.TypeFor[lint.Entry](),
	reflect.TypeFor[finding.Fault](),
	reflect.TypeFor[repo.Document](),
}

// The writer of an output format gets only a report. It cannot print a secret if no field leads to unmasked data.
func TestNoFieldOfAReportLeadsToAnUnmaskedType(t *testing.T) {
	expectOnlyMaskedTypes(t, reflect.TypeFor[report](), "report")
}

// expectOnlyMaskedTypes visits every type that is reachable from typ, which is found at the given path.
func expectOnlyMaskedTypes(t *testing.T, typ reflect.Type, path string) {
	t.Helper()

	if slices.Contains(unmaskedTypes, typ) {
		t.Errorf("%s has the unmasked type %s, want a masked copy", path, typ)
		return
	}

	switch typ.Kind() {
	case reflect.Interface:
		t.Errorf("%s is the interface %s, which could hold unmasked data; want a concrete type", path, typ)
	case reflect.Map:
		expectOnlyMaskedTypes(t, typ.Key(), path)
		expectOnlyMaskedTypes(t, typ.Elem(), path)
	case reflect.Pointer, reflect.Slice:
		expectOnlyMaskedTypes(t, typ.Elem(), path)
	case reflect.Func:
		expectOnlyMaskedTypes(t, typ.Out(0), path+"()")
	case reflect.Struct:
		for field := range typ.Fields() {
			expectOnlyMaskedTypes(t, field.Type, path+"."+field.Name)
		}
	}
}
