package gitlabchart_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestMountedSecretThatNothingCreatesIsReportedUnlessItIsEnvoyGateways(t *testing.T) {
	tests := []struct {
		name         string
		secret       string
		wantFindings int
	}{
		{name: "the bundled Envoy Gateway creates its own Secret", secret: "envoy-gateway"},
		{name: "nothing creates the Secret of Redis", secret: "gitlab-redis-secret", wantFindings: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			input := gitlabchart.Input{Current: gitlabchart.Revision{Rendered: releaseThatMounts(t, tt.secret)}}
			input.Surroundings.Secret = func(_, _ string) gitlabchart.Presence { return gitlabchart.Unknown }

			got := gitlabchart.Check(input, gitlabchart.OfSurroundings)

			if len(got) != tt.wantFindings {
				t.Errorf("Check() = %v, want %d findings", got, tt.wantFindings)
			}
		})
	}
}

// releaseThatMounts returns a Deployment that mounts the Secret, and a GitLabSecrets that generates nothing.
func releaseThatMounts(t *testing.T, secret string) *render.Result {
	t.Helper()

	deployment := testfile.Object(t, `
apiVersion: apps/v1
kind: Deployment
metadata: {name: a}
spec:
  template:
    spec:
      containers: [{name: a, volumeMounts: [{name: a, mountPath: /a}]}]
      volumes: [{name: a, secret: {secretName: `+secret+`}}]`)

	return &render.Result{Objects: []*unstructured.Unstructured{deployment, testfile.Object(t, "kind: GitLabSecrets")}}
}
