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

// A CRD of a catalog compiles its CEL rules only as objects need them, so the order of the objects must not matter.
func TestLazilyCompiledRulesGiveTheSameFindingsAsEagerlyCompiledRules(t *testing.T) {
	eager, err := definition.New([]byte(crdWithRules))
	if err != nil {
		t.Fatalf("compiling all rules: %v", err)
	}

	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		lazy, err := definition.ReadCRD(decodeManifest(t, crdWithRules)).Versions[0].Compiled()
		if err != nil {
			t.Fatalf("compiling the CRD lazily: %v", err)
		}

		for range 5 {
			invalidFields := randomInvalidFields(random)
			spec := "{" + strings.Join(invalidFields, ", ") + "}"
			thing := decodeManifest(t, "{apiVersion: example.com/v1, kind: Thing, metadata: {name: a}, spec: "+spec+"}")

			got := lazy.Check(t.Context(), thing, nil)

			if len(got) != len(invalidFields) {
				t.Fatalf("seed %d: findings of %s = %v, want one for each field", seed, spec, got)
			}
			if want := eager.Check(t.Context(), thing, nil); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d: findings of %s = %v, want %v", seed, spec, got, want)
			}
		}
	}
}

// randomInvalidFields returns some fields of a spec, each of which breaks one rule of crdWithRules.
func randomInvalidFields(random *rand.Rand) []string {
	var fields []string
	for _, field := range []string{"single: 9", "list: [1, 9]", "table: {a: 9}", "parent: {}", "defaulted: {}"} {
		if random.IntN(4) == 0 {
			fields = append(fields, field)
		}
	}

	return fields
}

// decodeManifest parses a YAML manifest.
func decodeManifest(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()

	decoded := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), decoded); err != nil {
		t.Fatalf("parsing the manifest: %v", err)
	}

	return decoded
}
