package apiserver_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
)

func TestValidateUpdateRefusesChangesToImmutableFields(t *testing.T) {
	const (
		workload = `spec: {
  selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: one}]}}}`
		job = `spec: {
  parallelism: 1,
  template: {spec: {restartPolicy: Never, containers: [{name: a, image: one}]}}}`
		service = "spec: {type: ClusterIP, ports: [{port: 80}]}"
		claim   = `
  spec: {storageClassName: fast, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}},
  status: {phase: Bound, capacity: {storage: 2Gi}}`
	)

	tests := []struct {
		name          string
		kind          string
		oldBody       string
		replace, with string // The edit that turns oldBody into the new body.
		wantRefused   string // The refused field, or empty for none.
	}{
		{
			name:    "accepts a new image in a Deployment",
			kind:    "apps/v1 Deployment",
			oldBody: workload,
			replace: "one",
			with:    "two",
		},
		{
			name:        "refuses a new selector",
			kind:        "apps/v1 Deployment",
			oldBody:     workload,
			replace:     "web",
			with:        "shop",
			wantRefused: "spec.selector",
		},
		{
			name:    "leaves out an error that a creation has too",
			kind:    "apps/v1 Deployment",
			oldBody: workload,
			replace: "one",
			with:    "one, imagePullPolicy: always",
		},
		{
			name:    "accepts a new parallelism in a Job",
			kind:    "batch/v1 Job",
			oldBody: job,
			replace: "1",
			with:    "2",
		},
		{
			name:        "refuses a new image in a Job",
			kind:        "batch/v1 Job",
			oldBody:     job,
			replace:     "one",
			with:        "two",
			wantRefused: "spec.template",
		},
		{
			name:    "accepts a Service that becomes a load balancer",
			kind:    "v1 Service",
			oldBody: service,
			replace: "ClusterIP",
			with:    "LoadBalancer, externalTrafficPolicy: Local",
		},
		{
			name:    "accepts a Service that pins its address",
			kind:    "v1 Service",
			oldBody: service,
			replace: "ClusterIP",
			with:    "ClusterIP, clusterIP: 10.1.2.3",
		},
		{
			name:        "refuses a Service that becomes headless",
			kind:        "v1 Service",
			oldBody:     service,
			replace:     "ClusterIP",
			with:        "ClusterIP, clusterIP: None",
			wantRefused: "spec.clusterIPs[0]",
		},
		{
			name:    "accepts a larger claim",
			kind:    "v1 PersistentVolumeClaim",
			oldBody: claim,
			replace: "2Gi",
			with:    "3Gi",
		},
		{
			name:        "refuses a smaller claim",
			kind:        "v1 PersistentVolumeClaim",
			oldBody:     claim,
			replace:     "2Gi",
			with:        "1Gi",
			wantRefused: "spec.resources.requests.storage",
		},
		{
			name:        "refuses another storage class",
			kind:        "v1 PersistentVolumeClaim",
			oldBody:     claim,
			replace:     "fast",
			with:        "slow",
			wantRefused: "spec",
		},
		{
			name:        "refuses new data in an immutable ConfigMap",
			kind:        "v1 ConfigMap",
			oldBody:     "immutable: true, data: {a: one}",
			replace:     "one",
			with:        "two",
			wantRefused: "data",
		},
		{
			name:        "refuses another role in a binding",
			kind:        "rbac.authorization.k8s.io/v1 RoleBinding",
			oldBody:     "roleRef: {kind: Role, name: one}",
			replace:     "one",
			with:        "two",
			wantRefused: "roleRef",
		},
		{
			name:    "ignores a custom resource with the name of a built-in kind",
			kind:    "example.com/v1 Deployment",
			oldBody: workload,
			replace: "web",
			with:    "shop",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			old := parse(t, tt.kind, tt.oldBody)
			if result := apiserver.Validate(t.Context(), old); len(result.Malformed)+len(result.Violations) > 0 {
				t.Fatalf("the old object is invalid: %+v", result)
			}
			updated := parse(t, tt.kind, strings.ReplaceAll(tt.oldBody, tt.replace, tt.with))

			var refused []string
			for _, violation := range apiserver.ValidateUpdate(t.Context(), old, updated) {
				refused = append(refused, violation.Field)
			}

			if got := strings.Join(refused, " "); got != tt.wantRefused {
				t.Errorf("refused fields = %q, want %q", got, tt.wantRefused)
			}
			if diff := cmp.Diff(parse(t, tt.kind, tt.oldBody), old); diff != "" {
				t.Errorf("ValidateUpdate() changed the old object (-want +got):\n%s", diff)
			}
		})
	}
}

func TestDefaultDropsUnknownFieldsAddsDefaultsAndNormalizesQuantities(t *testing.T) {
	pod, ok := apiserver.Default(parse(t, "v1 Pod", "spec: {typo: 1, overhead: {cpu: 0.5}}"))
	if !ok {
		t.Fatal("Default() refused the pod")
	}

	spec, _ := pod.Object["spec"].(map[string]any)
	if got := spec["typo"]; got != nil {
		t.Errorf("spec.typo = %v, want it dropped", got)
	}
	if got, want := spec["restartPolicy"], "Always"; got != want {
		t.Errorf("spec.restartPolicy = %v, want %v", got, want)
	}
	if diff := cmp.Diff(map[string]any{"cpu": "500m"}, spec["overhead"]); diff != "" {
		t.Errorf("spec.overhead (-want +got):\n%s", diff)
	}
}

func TestDefaultRefusesAQuantityWithABillionDigits(t *testing.T) {
	pod := parse(t, "v1 Pod", "spec: {overhead: {cpu: '1e-999999999'}}")

	if _, ok := apiserver.Default(pod); ok {
		t.Error("Default() decoded the quantity, want it refused")
	}
}

// parse returns an object of a type such as "v1 Pod". The body is a YAML flow mapping without its braces.
func parse(t *testing.T, apiVersionAndKind, body string) *unstructured.Unstructured {
	t.Helper()

	apiVersion, kind, _ := strings.Cut(apiVersionAndKind, " ")
	text := fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: a}, %s}", apiVersion, kind, body)
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), object); err != nil {
		t.Fatalf("parsing the object: %v", err)
	}

	return object
}
