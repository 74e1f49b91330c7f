package object

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestWhatAnAutoscalerScales(t *testing.T) {
	scales := func(apiVersion, kind string, target map[string]any) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": "x", "namespace": "ns"}, "spec": map[string]any{"scaleTargetRef": target},
		}}
	}
	web := map[string]any{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "web"}
	for name, c := range map[string]struct {
		of   *unstructured.Unstructured
		want string
	}{
		"a HorizontalPodAutoscaler of any version": {scales("autoscaling/v1", "HorizontalPodAutoscaler", web), "StatefulSet ns/web"},
		"a ScaledObject":                    {scales("keda.sh/v1alpha1", "ScaledObject", web), "StatefulSet ns/web"},
		"a ScaledObject that names no kind": {scales("keda.sh/v1alpha1", "ScaledObject", map[string]any{"name": "web"}), "Deployment ns/web"},
		"one without a target":              {scales("autoscaling/v2", "HorizontalPodAutoscaler", nil), ""},
		"another kind with such a field":    {scales("example.com/v1", "ScaledObject", web), ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := ""
			if target, ok := ScaleTarget(c.of); ok {
				got = target.String()
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
