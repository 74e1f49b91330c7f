package validating

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func policyFor(t *testing.T, group, resource string) *Policy {
	t.Helper()
	tree, err := values.Decode(fmt.Appendf(nil, `spec:
  matchConstraints: {resourceRules: [{apiGroups: [%q], apiVersions: [v1], operations: [CREATE], resources: [%q]}]}
  validations: [{expression: "!has(object.type) || object.type != 'Opaque'"}]`, group, resource))
	if err != nil {
		t.Fatal(err)
	}
	return NewCompiler().Policy(&unstructured.Unstructured{Object: tree})
}

func requestOfSecret() Request {
	return Request{
		Object:      &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Secret", "type": "Opaque"}},
		Resource:    schema.GroupVersionResource{Version: "v1", Resource: "secrets"},
		Placeholder: func(string) bool { return false },
	}
}

func TestARuleForOtherResourcesCostsNothing(t *testing.T) {
	request := requestOfSecret()
	for rule, want := range map[[2]string]Match{
		{"", "secrets"}: Always, {"*", "*"}: Always, {"", "*/*"}: Always, {"", "secrets/*"}: Always, {"", "pods"}: Never, {"apps", "*"}: Never,
	} {
		b := Binding{Policy: policyFor(t, rule[0], rule[1])}
		if got := b.Match(request); got != want {
			t.Errorf("%q matches with %d, want %d", rule, got, want)
		}
		if allocations := testing.AllocsPerRun(3, func() { b.Match(request) }); want == Never && allocations > 0 {
			t.Errorf("%q takes %.0f allocations", rule, allocations)
		}
	}
}

func TestTheFieldsOfADenialAreSearchedOnRequest(t *testing.T) {
	p, request := policyFor(t, "", "secrets"), requestOfSecret()
	without := testing.AllocsPerRun(3, func() { p.Evaluate(t.Context(), request, nil) })
	with := testing.AllocsPerRun(3, func() {
		if got := fmt.Sprint(p.Evaluate(t.Context(), request, nil).Denials[0].Fields()); got != "[type]" {
			t.Errorf("the fields are %s", got)
		}
	})
	if with < 1.5*without {
		t.Errorf("a denial takes %.0f allocations, and %.0f with its fields", without, with)
	}
}
