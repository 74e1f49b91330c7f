package validating

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Every policy is matched against every object, so ruling one out must be cheap.
func TestMatchSelectsASecretOrRulesItOutWithoutAllocating(t *testing.T) {
	request := opaqueSecretRequest()

	tests := []struct {
		name     string
		group    string
		resource string
		want     Match
	}{
		{name: "secrets always match", resource: "secrets", want: Always},
		{name: "all groups and resources always match", group: "*", resource: "*", want: Always},
		{name: "all resources with subresources always match", resource: "*/*", want: Always},
		{name: "secrets with subresources always match", resource: "secrets/*", want: Always},
		{name: "another resource never matches", resource: "pods", want: Never},
		{name: "another group never matches", group: "apps", resource: "*", want: Never},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			binding := Binding{Policy: policyDenyingOpaque(t, tt.group, tt.resource)}

			if got := binding.Match(request); got != tt.want {
				t.Errorf("Match() = %d, want %d", got, tt.want)
			}

			if tt.want == Never {
				allocations := testing.AllocsPerRun(3, func() { binding.Match(request) })
				if allocations > 0 {
					t.Errorf("Match() made %.0f allocations, want none", allocations)
				}
			}
		})
	}
}

// Finding the fields that caused a denial is costly. Allocations show whether Evaluate or Fields does that work.
func TestTheFieldsOfADenialAreComputedOnlyOnDemand(t *testing.T) {
	policy := policyDenyingOpaque(t, "", "secrets")
	request := opaqueSecretRequest()

	withoutFields := testing.AllocsPerRun(3, func() { policy.Evaluate(t.Context(), request, nil) })
	withFields := testing.AllocsPerRun(3, func() {
		denial := policy.Evaluate(t.Context(), request, nil).Denials[0]
		if got := fmt.Sprint(denial.Fields()); got != "[type]" {
			t.Errorf("Fields() = %s, want [type]", got)
		}
	})

	if withFields < 1.5*withoutFields {
		t.Errorf("allocations with Fields() = %.0f, want at least 1.5 times the %.0f without",
			withFields, withoutFields)
	}
}

// policyDenyingOpaque compiles a policy for a resource, which denies objects of the type Opaque.
func policyDenyingOpaque(t *testing.T, group, resource string) *Policy {
	t.Helper()

	object, err := values.Decode(fmt.Appendf(nil, `
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [%q], apiVersions: [v1], operations: [CREATE], resources: [%q]}
  validations:
  - expression: "!has(object.type) || object.type != 'Opaque'"
`, group, resource))
	if err != nil {
		t.Fatalf("parsing the policy: %v", err)
	}

	return NewCompiler().Policy(&unstructured.Unstructured{Object: object})
}

// opaqueSecretRequest returns a request to create a Secret of the type Opaque.
func opaqueSecretRequest() Request {
	secret := map[string]any{"apiVersion": "v1", "kind": "Secret", "type": "Opaque"}
	return Request{
		Object:      &unstructured.Unstructured{Object: secret},
		Resource:    schema.GroupVersionResource{Version: "v1", Resource: "secrets"},
		Placeholder: func(string) bool { return false },
	}
}
