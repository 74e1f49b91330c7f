package report

import (
	"reflect"
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// A writer gets only a report, so it can print a secret only if a field of that leads to something that is not masked.
func TestNoWriterCanReachAnUnmaskedResult(t *testing.T) {
	unmasked := []reflect.Type{reflect.TypeFor[lint.Result](), reflect.TypeFor[lint.Entry](), reflect.TypeFor[finding.Fault](), reflect.TypeFor[repo.Document]()}
	var visit func(at reflect.Type, way string)
	visit = func(at reflect.Type, way string) {
		if slices.Contains(unmasked, at) || at.Kind() == reflect.Interface {
			t.Errorf("%s is a %s", way, at)
			return
		}
		switch at.Kind() {
		case reflect.Map:
			visit(at.Key(), way)
			visit(at.Elem(), way)
		case reflect.Pointer, reflect.Slice:
			visit(at.Elem(), way)
		case reflect.Func:
			visit(at.Out(0), way+"()")
		case reflect.Struct:
			for field := range at.Fields() {
				visit(field.Type, way+"."+field.Name)
			}
		}
	}
	visit(reflect.TypeFor[report](), "report")
}
