package build

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const charted = `
helmCharts:
  - name: web
    valuesInline:
      replicas: 2
resources: [pod.yaml]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: of-the-chart}
      spec: {replicas: 3}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: pod}
      spec: {restartPolicy: Never}
`

func TestAKustomizationFileWithChartsIsAResourceOfItsOwn(t *testing.T) {
	files := map[string]string{
		"infra/web/kustomization.yaml":    charted,
		"infra/web/pod.yaml":              "apiVersion: v1\nkind: Pod\nmetadata: {name: pod}\n",
		"infra/part/kustomization.yaml":   "kind: Component\nhelmCharts: [{name: part}]\n",
		"infra/broken/kustomization.yaml": "resources: []\nhelmCharts: [{name: broken, nothing: known}]\n",
		"clusters/a/kustomization.yaml":   "resources: [../../infra/web]\ncomponents: [../../infra/part]\n",
		"clusters/b/kustomization.yaml":   "namespace: apps\nresources: [../../infra/web]\n",
	}
	result := buildOf(t, files, "clusters", "infra/broken")
	var clusters []string
	var web Resource
	for _, r := range result.Resources {
		if values.StringAt(r.Object, "metadata", "name") == "infra/web" {
			clusters, web = append(clusters, r.Cluster), r
		}
	}
	if diff := cmp.Diff([]string{"a", "b"}, clusters); diff != "" {
		t.Fatalf("each build should have the file (-want +got):\n%s", diff)
	}
	if at, _ := web.Position(values.Path{"helmCharts", "0", "valuesInline", "replicas"}); at != (Position{"infra/web/kustomization.yaml", 4, 7}) {
		t.Errorf("the value is at %v", at)
	}
	named(t, result, "Component", "infra/part")
	named(t, result, "Kustomization", "infra/broken")
	if pod := result.Resources[0].Object; values.StringAt(pod, "spec", "restartPolicy") != "Never" {
		t.Errorf("the patch of the pod is lost: %v", pod)
	}
	if len(result.Problems) != 1 || len(result.Skipped) > 0 {
		t.Errorf("problems %v, skipped %v", result.Problems, result.Skipped)
	}
	if web.Object["namespace"] != "apps" {
		t.Errorf("the charts are installed in %v, not in the namespace of the overlay", web.Object["namespace"])
	}
	delete(web.Object, "namespace")
	alone, ok := ReadKustomizationWithCharts(repositoryOf(files), "infra/web/kustomization.yaml", Options{})
	web.Object["transformations"] = alone.Object["transformations"] // Those of the overlay are among them.
	if diff := cmp.Diff(web.Object, alone.Object); diff != "" || !ok {
		t.Errorf("alone it is another one (-in a folder +alone):\n%s", diff)
	}
	for _, other := range []string{"clusters/a/kustomization.yaml", "infra/web/pod.yaml", "none.yaml"} {
		if _, ok := ReadKustomizationWithCharts(repositoryOf(files), other, Options{}); ok {
			t.Errorf("%s has charts", other)
		}
	}
}
