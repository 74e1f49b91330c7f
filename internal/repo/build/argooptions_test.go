package build

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestBuildAppliesTheKustomizeOptionsOfAnApplicationAndOfItsSourceFile(t *testing.T) {
	files := map[string]string{
		"app.yaml": argoApplication(`path: a, kustomize: {
      namePrefix: p-,
      namespace: ns,
      replicas: [{name: web, count: '3'}],
      commonLabels: {by: $ARGOCD_APP_NAME},
      labelWithoutSelector: true}`),
		"a/.argocd-source.yaml": "kustomize: {images: ['web=example.com:5000/web:2']}",
		"a/kustomization.yaml":  "resources: [web.yaml]",
		"a/web.yaml": `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {template: {spec: {containers: [{image: web}]}}}`,
	}
	want := testfile.Object(t, `
apiVersion: apps/v1
kind: Deployment
metadata: {name: p-web, namespace: ns, labels: {by: app}}
spec:
  replicas: 3
  template: {spec: {containers: [{image: 'example.com:5000/web:2'}]}}`)

	result := buildOf(t, files, ".")

	if len(result.Resources) != 1 {
		t.Fatalf("built %d resources, want 1; problems: %v", len(result.Resources), result.Problems)
	}
	if diff := cmp.Diff(want.Object, result.Resources[0].Object); diff != "" {
		t.Errorf("Deployment (-want +got):\n%s", diff)
	}
}
