package judge

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestDifferencesComparesBuiltObjectsWithTheFieldsThatFluxSent(t *testing.T) {
	// Flux sent "paused" and the container "main" with its image. Others have added the remaining fields.
	live := parseObject(t, `
kind: Deployment
metadata:
  name: web
  managedFields:
    - manager: kustomize-controller
      operation: Apply
      fieldsV1:
        f:spec:
          f:paused: {}
          f:containers:
            'k:{"name":"main"}': {".": {}, "f:name": {}, "f:image": {}}
spec:
  paused: true
  replicas: 1
  containers:
    - {name: main, image: "web:1", imagePullPolicy: Always}
    - {name: injected}
`)
	sentFields, err := sent(live, "kustomize-controller")
	if err != nil {
		t.Fatalf("sent() error = %v", err)
	}
	applied := map[string]map[string]any{live.id(): sentFields}

	tests := []struct {
		name           string
		built          string
		wantDifference string // A substring of the differences, or empty for none.
	}{
		{
			name: "ignores the fields that others have added",
			built: `
kind: Deployment
metadata: {name: web}
spec: {paused: true, containers: [{name: main, image: "web:1"}]}`,
		},
		{
			name: "reports another value",
			built: `
kind: Deployment
metadata: {name: web}
spec: {paused: true, containers: [{name: main, image: "web:2"}]}`,
			wantDifference: ".spec.containers[0].image",
		},
		{
			name: "reports a field that was sent but is not built",
			built: `
kind: Deployment
metadata: {name: web}
spec: {containers: [{name: main, image: "web:1"}]}`,
			wantDifference: ".spec.paused",
		},
		{
			name: "reports a field that is built but was not sent",
			built: `
kind: Deployment
metadata: {name: web}
spec: {paused: true, replicas: 1, containers: [{name: main, image: "web:1"}]}`,
			wantDifference: ".spec.replicas",
		},
		{
			name: "reports an object that was applied but is not built",
			built: `
kind: Deployment
metadata: {name: shop}`,
			wantDifference: "web was applied, but is not built",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			built := []map[string]any{parseObject(t, tt.built)}

			got := strings.Join(Differences(built, applied), "\n")

			if tt.wantDifference == "" && got != "" {
				t.Errorf("Differences() = %q, want none", got)
			}
			if !strings.Contains(got, tt.wantDifference) {
				t.Errorf("Differences() = %q, want them to contain %q", got, tt.wantDifference)
			}
		})
	}
}

// parseObject decodes one YAML document.
func parseObject(t *testing.T, manifest string) object {
	t.Helper()

	fields, err := values.Decode([]byte(manifest))
	if err != nil {
		t.Fatalf("parsing %q: %v", manifest, err)
	}
	return fields
}
