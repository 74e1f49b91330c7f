package builtin

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"
)

const deployment = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, labels: {a: b}}, spec: {template: {spec: "

func TestWhatAnAPIServerRefusesForItsTypeIsNamed(t *testing.T) {
	shapes, err := NewShapes()
	if err != nil {
		t.Fatal(err)
	}
	types := applyconfigurations.NewTypeConverter(scheme.Scheme)
	for name, tc := range map[string]struct {
		object string
		want   []string
	}{
		"a sound object": {deployment + `{volumes: [{name: a, emptyDir: {sizeLimit: 1Gi}}], containers: [{name: a, ports: [{containerPort: 80}],
			resources: {limits: {cpu: 1, memory: 1Gi}}, livenessProbe: {httpGet: {port: http}}, env: [{name: A, value: null}]}]}}}}`, nil},
		"a map for a list":         {deployment + "{volumes: {name: a}}}}}", []string{"spec.template.spec.volumes must be a list, not a map"}},
		"a list for text":          {deployment + "{containers: [{name: a, env: [{name: A, value: [b]}]}]}}}}", []string{"spec.template.spec.containers[0].env[0].value must be text, not a list"}},
		"a number for text":        {deployment + "{containers: [{name: a, env: [{name: A, value: 5}]}]}}}}", []string{"spec.template.spec.containers[0].env[0].value must be text, not a number"}},
		"text for a number":        {"{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {ports: [{port: '80', targetPort: http}]}}", []string{"spec.ports[0].port must be a number, not text"}},
		"a boolean annotation":     {"{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {a: true}}}", []string{"metadata.annotations.a must be text, not a boolean"}},
		"a field that is not one":  {deployment + "{container: [], nodeSelector: {any: key}}}}}", []string{"spec.template.spec.container is an unknown field"}},
		"a map for a quantity":     {"{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, spec: {resources: {requests: {storage: {a: b}}}}}", []string{"spec.resources.requests.storage must be text or a number, not a map"}},
		"a group of Kubernetes":    {"{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a}, spec: {rules: {}}}", []string{"spec.rules must be a list, not a map"}},
		"a kind that is not built": {"{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: a}, spec: 5}", nil},
		"a name that is taken":     {"{apiVersion: apps.example.com/v1, kind: Deployment, metadata: {name: a}, spec: 5}", nil},
	} {
		t.Run(name, func(t *testing.T) {
			u := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(tc.object), &u.Object); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, m := range shapes.Check(u.GroupVersionKind(), u.Object) {
				got = append(got, m.String())
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if !scheme.Scheme.Recognizes(u.GroupVersionKind()) {
				return
			}
			if _, err := types.ObjectToTyped(u); (err != nil) != (len(tc.want) > 0) {
				t.Errorf("a server-side apply says otherwise: %v", err)
			}
		})
	}
}
