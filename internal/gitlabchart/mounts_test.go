package gitlabchart_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestTheBundledEnvoyGatewayCreatesItsOwnSecret(t *testing.T) {
	for secret, want := range map[string]int{"envoy-gateway": 0, "gitlab-redis-secret": 1} {
		deployment, err := values.Decode([]byte(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: {template: {spec: {
  containers: [{name: a, volumeMounts: [{name: a, mountPath: /a}]}], volumes: [{name: a, secret: {secretName: ` + secret + `}}]}}}}`))
		if err != nil {
			t.Fatal(err)
		}
		objects := []*unstructured.Unstructured{{Object: deployment}, {Object: map[string]any{"kind": "GitLabSecrets"}}}
		in := gitlabchart.Input{Current: gitlabchart.Revision{Rendered: &render.Result{Objects: objects}}}
		in.Surroundings.Secret = func(_, _ string) gitlabchart.Presence { return gitlabchart.Unknown }
		if got := gitlabchart.Check(in, gitlabchart.OfSurroundings); len(got) != want {
			t.Errorf("with Secret %s: %v, want %d findings", secret, got, want)
		}
	}
}
