package objectcheck_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

func TestCustomResourceIsCheckedAgainstItsCRD(t *testing.T) {
	stringPort := objectcheck.Schema{CRDs: []*definition.CRD{crdWithPortType(t, "string")}}

	tests := []struct {
		name    string
		version string
		spec    string
		schema  objectcheck.Schema
		want    string // The start of the only problem, or empty for none.
	}{
		{
			name:    "accepts a valid resource",
			version: "v1",
			spec:    "port: a",
			schema:  stringPort,
		},
		{
			name:    "refuses a wrong type",
			version: "v1",
			spec:    "port: 1",
			schema:  stringPort,
			want:    "error spec.port must be a string",
		},
		{
			name:    "accepts a value that one of two CRDs allows",
			version: "v1",
			spec:    "port: 1",
			schema: objectcheck.Schema{
				CRDs: []*definition.CRD{crdWithPortType(t, "string"), crdWithPortType(t, "integer")},
			},
		},
		{
			name:    "refuses a value that breaks a CEL rule",
			version: "v1",
			spec:    "port: a, host: a.org",
			schema:  stringPort,
			want:    "error spec.host must end in .com",
		},
		{
			name:    "applies no CEL rule to a variable",
			version: "v1",
			spec:    "port: a, host: 'a.${TLD}'",
			schema:  stringPort,
		},
		{
			name:    "refuses a missing required field",
			version: "v1",
			schema:  stringPort,
			want:    "error spec.port is required",
		},
		{
			name:    "warns of a missing field that a webhook may add",
			version: "v1",
			schema:  objectcheck.Schema{CRDs: stringPort.CRDs, Mutated: true},
			want:    "warning spec.port is required",
		},
		{
			name:    "refuses a version that is not served",
			version: "v2",
			schema:  stringPort,
			want:    "error apiVersion example.com/v2 is not served",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := parse(t, manifest("example.com/"+tt.version, "A", "spec: {"+tt.spec+"}"))
			object.SetNamespace("ignored") // The kind is cluster-scoped.

			expectProblem(t, objectcheck.CheckCustom(t.Context(), object, tt.schema, target{}), tt.want)
		})
	}
}

// crdWithPortType returns the CRD of the kind A, whose required spec.port has the given type.
func crdWithPortType(t *testing.T, portType string) *definition.CRD {
	t.Helper()

	return definition.ReadCRD(parse(t, `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: a}
spec:
  group: example.com
  scope: Cluster
  names: {kind: A}
  versions:
    - name: v1
      served: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [port]
              properties:
                port: {type: `+portType+`}
                host:
                  type: string
                  x-kubernetes-validations: [{rule: "self.endsWith('.com')", message: must end in .com}]
`))
}
