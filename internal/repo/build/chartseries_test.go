package build

import (
	"fmt"
	"reflect"
	"testing"
)

func TestALaterRenderIsBuiltAsTheFirstWouldBe(t *testing.T) {
	templates := []string{
		"apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: web, labels: {n: '%d'}}\n",
		"apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {serviceAccountName: web, containers: [{name: c%d, image: web, envFrom: [{configMapRef: {name: env}}]}]}\n",
		"apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: web%d}\nsubjects: [{kind: ServiceAccount, name: web}]\n",
	}
	for _, settings := range []string{
		"", "namespace: shop", "namePrefix: a-", "images: [{name: web, newTag: v2}]", "configMapGenerator: [{name: env, literals: [a=b]}]",
		`patches: [{patch: "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {hostname: h}}"}]`,
		`patches: [{target: {kind: ServiceAccount}, patch: '[{"op": "replace", "path": "/metadata/name", "value": "other"}]'}]`,
	} {
		for _, older := range []bool{false, true} {
			files := repositoryOf(map[string]string{"web/kustomization.yaml": "helmCharts: [{name: web}]\n" + settings})
			resource, _ := ReadKustomizationWithCharts(files, "web/kustomization.yaml", Options{Kustomize57: func(string) (bool, bool) { return older, older }})
			in := resource.Inflation
			var series ChartSeries
			for edited := range 1 << len(templates) {
				var output ChartOutput
				for i, template := range templates {
					output.Documents = append(output.Documents, ChartDocument{Text: fmt.Sprintf(template, edited>>i&1)})
				}
				want, wantErr := in.Apply(in.Chart("helmCharts[0]", output))
				got, err := series.Apply(in, in.Chart("helmCharts[0]", output))
				if err != nil || wantErr != nil || !reflect.DeepEqual(got, want) {
					t.Errorf("%s, 5.7 %v, edits %03b:\n got %v (%v)\nwant %v (%v)", settings, older, edited, got, err, want, wantErr)
				}
			}
		}
	}
}
