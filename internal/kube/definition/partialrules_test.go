package definition_test

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

const crdWithRules = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
spec:
  group: example.com
  scope: Cluster
  names: {kind: Thing, plural: things}
  versions:
    - name: v1
      served: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                single: &small {type: integer, x-kubernetes-validations: [{rule: self < 5}]}
                list: {type: array, items: *small}
                table: {type: object, additionalProperties: *small}
                parent: {type: object, properties: {child: *small}, x-kubernetes-validations: [{rule: has(self.child)}]}
                defaulted: {type: object, properties: {child: {<<: *small, default: 9}}}
`

// A CRD of a catalog compiles its rules as objects need them. In any order of objects, it must answer as one that has all rules.
func TestRulesOfAbsentFieldsChangeNothing(t *testing.T) {
	decode := func(text string) *unstructured.Unstructured {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), u); err != nil {
			t.Fatal(err)
		}
		return u
	}
	whole, err := definition.New([]byte(crdWithRules))
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		partial, err := definition.ReadCRD(decode(crdWithRules)).Versions[0].Compiled()
		if err != nil {
			t.Fatal(err)
		}
		for range 5 {
			var wrong []string
			for _, field := range []string{"single: 9", "list: [1, 9]", "table: {a: 9}", "parent: {}", "defaulted: {}"} {
				if random.IntN(4) == 0 {
					wrong = append(wrong, field)
				}
			}
			u := decode("{apiVersion: example.com/v1, kind: Thing, metadata: {name: a}, spec: {" + strings.Join(wrong, ", ") + "}}")
			got, want := partial.Check(t.Context(), u, nil), whole.Check(t.Context(), u, nil)
			if len(got) != len(wrong) || !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d: %q: got %v, want %v", seed, wrong, got, want)
			}
		}
	}
}
