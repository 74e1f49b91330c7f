package changes

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// inflated returns an overlay with an Ingress for the Service of a chart in its base. The chart reads a generated ConfigMap.
func inflated(base, overlay string) Files {
	pods := strings.Replace(Workload("Deployment", "web, namespace: '{{ .Release.Namespace }}'", "web", "web:1", ""), "'web:1'", "'web:1', envFrom: [{configMapRef: {name: made}}]", 1)
	return Files{
		"base/kustomization.yaml":      "helmCharts: [{name: store, releaseName: store, includeCRDs: true}]\nconfigMapGenerator: [{name: made, literals: [a=b]}]\n" + base,
		"base/charts/store/Chart.yaml": "apiVersion: v2\nname: store\nversion: 1.0.0\n", "base/charts/store/values.yaml": "{}\n",
		"base/charts/store/crds/disk.yaml": CRD("example.com", ""),
		"base/charts/store/templates/all.yaml": pods + Claim("data", "1Gi", "") + ConfigMap("a: b") +
			Object("v1", "Service", "web, namespace: '{{ .Release.Namespace }}'", "spec: {selector: {app: web}, ports: [{port: 80}]}"),
		"prod/kustomization.yaml": "resources: [../base, route.yaml]\n" + overlay,
		"prod/route.yaml":         Object("networking.k8s.io/v1", "Ingress", "web", "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}"),
		"team/kustomization.yaml": "kind: Component\nimages: [{name: web, newName: mirror.example.com/web}]\n",
	}
}

func TestTheObjectsOfAChartAreThoseThatKustomizeBuilds(t *testing.T) {
	helm, err := exec.LookPath("helm")
	if err != nil {
		t.Skip("helm is not installed")
	}
	settings := []string{
		"namespace: @\n", "namePrefix: @-\n", "images: [{name: web, newTag: @}]\n", "labels: [{pairs: {@: a}, includeSelectors: true}]\n",
		"commonAnnotations: {@: a}\n", "replicas: [{name: web, count: 3}]\n", "components: [../team]\n",
		"patches: [{target: {kind: PersistentVolumeClaim}, patch: '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, $patch: delete}'}]\n",
		"replacements: [{source: {kind: Service, fieldPath: metadata.name}, targets: [{select: {kind: Ingress}, fieldPaths: [metadata.labels.@], options: {create: true}}]}]\n",
	}
	for seed := range 2 * *layoutSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 9))
			some := func(word string, count int) string {
				var text strings.Builder
				for _, i := range random.Perm(len(settings))[:count] {
					text.WriteString(strings.ReplaceAll(settings[i], "@", word))
				}
				return text.String()
			}
			files := inflated(some("inner", 1), some("outer", 3))
			if seed%2 == 1 { // Only a layer between the two names the namespace.
				files["base/kustomization.yaml"] = strings.Replace(files["base/kustomization.yaml"], "namespace: inner\n", "", 1)
				files["prod/kustomization.yaml"] = strings.NewReplacer("../base", "../middle", "namespace: outer\n", "").Replace(files["prod/kustomization.yaml"])
				files["middle/kustomization.yaml"] = "resources: [../base]\nnamespace: middle\n"
			}
			dir := filepath.Join(files.Write(t), "new")
			plugins := types.DisabledPluginConfig()
			plugins.HelmConfig = types.HelmConfig{Enabled: true, Command: helm}
			resources, err := krusty.MakeKustomizer(&krusty.Options{PluginConfig: plugins}).Run(filesys.MakeFsOnDisk(), filepath.Join(dir, "prod"))
			if err != nil {
				t.Fatal(err)
			}
			want, got := map[string]any{}, map[string]any{}
			for _, r := range resources.Resources() {
				var object map[string]any
				if text, err := r.MarshalJSON(); err != nil || json.Unmarshal(text, &object) != nil {
					t.Fatalf("read %s: %v", r.GetName(), err)
				}
				want[r.GetKind()+" "+r.GetName()] = object
			}
			var out, log strings.Builder
			runWith(t, dir, &out, &log, "build", "--show-secrets", "-o", "json", ".")
			var built struct {
				Objects []struct{ Object map[string]any }
			}
			if err := json.Unmarshal([]byte(out.String()), &built); err != nil {
				t.Fatalf("%v\n%s", err, log.String())
			}
			for _, o := range built.Objects {
				got[fmt.Sprint(o.Object["kind"], " ", o.Object["metadata"].(map[string]any)["name"])] = o.Object
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("-Kustomize +build:\n%s\n%s\n%s\n%s", diff, files["base/kustomization.yaml"], files["prod/kustomization.yaml"], log.String())
			}
		})
	}
}

func TestAnOverlayChangesWhatAChartRenders(t *testing.T) {
	applied := Files{"app.yaml": Application("web", "prod", prune)}
	unavailable := func(overlay string) Files {
		return inflated("", overlay).With(applied).With(Files{"base/kustomization.yaml": "helmCharts: [{name: other, repo: 'https://charts.example.com', version: 1.0.0}]\n"})
	}
	for name, v := range map[string]verdict{
		"a name prefix":                  {inflated("", "<<|namePrefix: a-\n>>namespace: web\n").With(applied), 1, `prod/kustomization.yaml:2:\d+: error: .*web/data is deleted`, "ReferenceMissing"},
		"the namespace of the app":       {inflated("", "<<|namespace: web\n>>").With(applied), 0, "", "DataLoss"},
		"a new overlay without an owner": {inflated("", "").With(Files{"prod/kustomization.yaml": "<<|resources: [../base]\n>>"}), 0, "", "DataLoss"},
		"an image of a missing chart":    {unavailable("images: [{name: web, newTag: '<<1|2>>'}]\n"), 2, "ChartPending", ""},
		"a manifest beside it":           {unavailable("").With(Files{"prod/route.yaml": ConfigMap("a: <<b|c>>")}), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}
