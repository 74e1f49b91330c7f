package apiserver_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
)

func parse(t *testing.T, kind, body string) *unstructured.Unstructured {
	t.Helper()
	apiVersion, name, _ := strings.Cut(kind, " ")
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte("{apiVersion: "+apiVersion+", kind: "+name+", metadata: {name: a}, "+body+"}"), u); err != nil {
		t.Fatal(err)
	}
	return u
}

func TestValidateUpdate(t *testing.T) {
	const (
		workload = "spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: one}]}}}"
		job      = "spec: {parallelism: 1, template: {spec: {restartPolicy: Never, containers: [{name: a, image: one}]}}}"
		service  = "spec: {type: ClusterIP, ports: [{port: 80}]}"
		claim    = "spec: {storageClassName: fast, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}, status: {phase: Bound, capacity: {storage: 2Gi}}"
	)
	for name, tc := range map[string]struct{ kind, body, from, to, want string }{
		"image":             {"apps/v1 Deployment", workload, "one", "two", ""},
		"selector":          {"apps/v1 Deployment", workload, "web", "shop", "spec.selector"},
		"invalid on create": {"apps/v1 Deployment", workload, "one", "one, imagePullPolicy: always", ""},
		"job parallelism":   {"batch/v1 Job", job, "1", "2", ""},
		"job template":      {"batch/v1 Job", job, "one", "two", "spec.template"},
		"load balancer":     {"v1 Service", service, "ClusterIP", "LoadBalancer, externalTrafficPolicy: Local", ""},
		"pinned address":    {"v1 Service", service, "ClusterIP", "ClusterIP, clusterIP: 10.1.2.3", ""},
		"headless":          {"v1 Service", service, "ClusterIP", "ClusterIP, clusterIP: None", "spec.clusterIPs[0]"},
		"larger claim":      {"v1 PersistentVolumeClaim", claim, "2Gi", "3Gi", ""},
		"smaller claim":     {"v1 PersistentVolumeClaim", claim, "2Gi", "1Gi", "spec.resources.requests.storage"},
		"storage class":     {"v1 PersistentVolumeClaim", claim, "fast", "slow", "spec"},
		"immutable data":    {"v1 ConfigMap", "immutable: true, data: {a: one}", "one", "two", "data"},
		"role":              {"rbac.authorization.k8s.io/v1 RoleBinding", "roleRef: {kind: Role, name: one}", "one", "two", "roleRef"},
		"custom resource":   {"example.com/v1 Deployment", workload, "web", "shop", ""},
	} {
		t.Run(name, func(t *testing.T) {
			old := parse(t, tc.kind, tc.body)
			if result := apiserver.Validate(t.Context(), old); len(result.Malformed)+len(result.Violations) > 0 {
				t.Fatalf("the old object is invalid: %+v", result)
			}
			var fields []string
			for _, e := range apiserver.ValidateUpdate(t.Context(), old, parse(t, tc.kind, strings.ReplaceAll(tc.body, tc.from, tc.to))) {
				fields = append(fields, e.Field)
			}
			if got := strings.Join(fields, " "); got != tc.want {
				t.Errorf("errors at %q, want %q", got, tc.want)
			}
			if diff := cmp.Diff(parse(t, tc.kind, tc.body), old); diff != "" {
				t.Errorf("the argument changed:\n%s", diff)
			}
		})
	}
}

func TestDefault(t *testing.T) {
	got, ok := apiserver.Default(parse(t, "v1 Pod", "spec: {typo: 1, overhead: {cpu: 0.5}}"))
	spec, _ := got.Object["spec"].(map[string]any)
	if !ok || spec["typo"] != nil || spec["restartPolicy"] != "Always" || !cmp.Equal(spec["overhead"], map[string]any{"cpu": "500m"}) {
		t.Errorf("got %v, %v", spec, ok)
	}
	if _, ok := apiserver.Default(parse(t, "v1 Pod", "spec: {overhead: {cpu: '1e-999999999'}}")); ok {
		t.Error("a quantity with a billion digits was decoded")
	}
}
