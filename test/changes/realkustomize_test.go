package changes

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

var buildSeeds = flag.Uint64("builds", 12, "number of seeds for each Kustomize in TestChartsAreBuiltAsByKustomize")

// storeTemplates have what Helm and Kustomize read differently, some of it behind values.
const storeTemplates = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels:
    app: web
    {{- with .Values.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector: {matchLabels: &labels {app: web}}
  template:
    metadata: {labels: *labels}
    spec:
      serviceAccountName: {{ .Release.Name }}
      containers: [{name: app, image: 'web:1', envFrom: [{configMapRef: {name: made}}, {configMapRef: {name: {{ .Release.Name }}-settings}}]}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{ .Release.Name }}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  annotations:
    {{- with .Values.annotations }}{{ toYaml . | nindent 4 }}{{ end }}
    {{- if .Values.annotatesTwice }}
    a: b
    a: c
    {{- end }}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }}-settings, namespace: {{ .Release.Namespace }}}
data:
  address: {{ .Release.Name }}.{{ .Release.Namespace }}
  switch: on
  {{- if .Values.numberedKey }}
  9000: web
  {{- end }}
  script: |
    one
      two
{{- if .Values.shared }}
---
apiVersion: v1
kind: List
items: [{apiVersion: v1, kind: ConfigMap, metadata: {name: shared}, data: {a: b}}]
{{- end }}
{{- with .Values.hook }}
---
apiVersion: v1
kind: Pod
metadata:
  {{ .key }}: {{ $.Release.Name }}-hook
  annotations: {helm.sh/hook: {{ .event }}}
spec: {restartPolicy: Never, containers: [{name: app, image: 'web:1'}]}
{{- end }}
`

// buildGenerator makes an overlay "prod" over charts.
type buildGenerator struct{ *rand.Rand }

func (g buildGenerator) oneOf(texts ...string) string { return texts[g.IntN(len(texts))] }

// sometimes returns one of some texts in one of n cases, and else nothing.
func (g buildGenerator) sometimes(n int, texts ...string) string {
	if g.IntN(n) > 0 {
		return ""
	}
	return g.oneOf(texts...)
}

func (g buildGenerator) chart(release string) string {
	return "{name: store, releaseName: " + release + g.sometimes(3, ", namespace: own") + g.sometimes(6, ", includeCRDs: true") +
		g.sometimes(3, ", skipHooks: true", ", skipTests: true") + ", valuesInline: {" +
		g.sometimes(12, "labels: {app: web}, ", "labels: {tier: front}, ", "numberedKey: true, ") +
		g.sometimes(3, "annotations: {scrape: true, port: 9090}, ", "annotatesTwice: true, ") + g.sometimes(5, "shared: true, ") +
		g.sometimes(3, "hook: {key: name, event: pre-install}", "hook: {key: name, event: test}", "hook: {key: name, event: later}",
			"hook: {key: name, event: post-install}", "hook: {key: generateName, event: "+g.oneOf("test", "post-install")+"}") + "}}"
}

// settings returns some fields of a kustomization file, in which a word names what they add.
func (g buildGenerator) settings(word string) string {
	operation := func(target, op, path, value string) string {
		return fmt.Sprintf(`{target: {kind: %s}, patch: '[{"op": %q, "path": %q, "value": %s}]'}`, target, op, path, value)
	}
	namespace := g.oneOf("", ", namespace: own", ", namespace: inner", ", namespace: outer")
	patch := g.oneOf(
		"{patch: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web"+namespace+"}, spec: {replicas: 2}}'}",
		"{patch: '{apiVersion: v1, kind: ServiceAccount, metadata: {name: "+g.oneOf("web", "web", "web", "db")+", labels: {@: a}}}'}",
		operation("Service", "add", "/metadata/annotations/@", `"a"`),
		operation("Service", "add", "/metadata/annotations", `{"@": "a"}`),
		operation("Service, name: web", "replace", "/metadata/name", `"@"`),
		operation("Deployment", g.oneOf("add", "add", "remove"), "/spec/replicas", "2"),
		"{target: {kind: Service}, patch: '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: null}}'}",
		"{target: {kind: Pod}, patch: '{apiVersion: v1, kind: Pod, metadata: {name: a}, $patch: delete}'}",
	)
	text := g.sometimes(2, "namespace: @\n") + g.sometimes(2, "patches: ["+patch+"]\n") + g.sometimes(2,
		"namePrefix: @-\n", "images: [{name: web, newTag: @}]\n", "labels: [{pairs: {@: a}, includeSelectors: true}]\n", "commonAnnotations: {@: a}\n",
		"replicas: [{name: "+g.oneOf("web", "web", "web", "db")+", count: 3}]\n",
		"replacements: [{source: {kind: Deployment, name: web}, targets: [{select: {kind: Ingress}, fieldPaths: [metadata.labels.@], options: {create: true}}]}]\n",
	)
	return strings.ReplaceAll(text, "@", word)
}

func (g buildGenerator) files() Files {
	merge := "{name: web-settings, behavior: merge, literals: [c=d]" + g.oneOf("", ", namespace: own", ", namespace: inner") + "}"
	charts := g.chart("web") + g.sometimes(3, ", "+g.chart("db"))
	files := Files{
		"base/kustomization.yaml": "helmCharts: [" + charts + "]\nconfigMapGenerator: [{name: made, literals: [a=b]}" + g.sometimes(25, ", "+merge) + "]\n" +
			g.settings("inner"),
		"base/charts/store/Chart.yaml":         "apiVersion: v2\nname: store\nversion: 1.0.0\n",
		"base/charts/store/values.yaml":        "shared: false\n",
		"base/charts/store/crds/disk.yaml":     CRD("example.com", ""),
		"base/charts/store/templates/all.yaml": storeTemplates,
		"prod/more.yaml": Object("networking.k8s.io/v1", "Ingress", "web", "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}") +
			g.sometimes(8, Object("v1", "ConfigMap", "shared", "")) +
			g.sometimes(4, Object("rbac.authorization.k8s.io/v1", "RoleBinding", "web",
				"roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}\nsubjects: [{kind: ServiceAccount, name: web, namespace: default}]")),
	}
	bases, components := "../base", ""
	switch g.IntN(7) {
	case 0:
		bases, files["middle/kustomization.yaml"] = "../middle", "resources: [../base]\n"+g.settings("middle")
	case 1:
		bases = "../a, ../b"
		files["a/kustomization.yaml"] = "resources: [../base]\nnamespace: a\n" + g.oneOf("", "nameSuffix: -a\n", "nameSuffix: -a\n")
		files["b/kustomization.yaml"] = "resources: [../base]\nnamespace: b\n"
	case 2:
		bases = "../base, ../other"
		files["other/kustomization.yaml"] = "helmGlobals: {chartHome: ../base/charts}\nhelmCharts: [" + g.chart("db") + "]\n" + g.sometimes(2, g.settings("other"))
	case 3:
		components = "components: [../team]\n"
		files["team/kustomization.yaml"] = "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nhelmGlobals: {chartHome: ../base/charts}\n" +
			"helmCharts: [" + g.chart("team") + "]\n" + g.settings("team")
	}
	files["prod/kustomization.yaml"] = "resources: [" + bases + ", more.yaml]\n" + components +
		g.sometimes(8, "configMapGenerator: ["+merge+"]\n") + g.settings("outer")
	return files
}

// TestChartsAreBuiltAsByKustomize asks the programs of two releases of Argo CD whether a build succeeds, and for its objects.
func TestChartsAreBuiltAsByKustomize(t *testing.T) {
	seeds := *buildSeeds
	if spec.AllTrials() {
		seeds = max(seeds, 200)
	}
	for argoCD, variable := range map[string]string{"3.2": "KUSTOMIZE_57", "3.5": "KUSTOMIZE_58"} {
		t.Run("Argo CD "+argoCD, func(t *testing.T) {
			programs := os.Getenv(variable)
			if programs == "" {
				t.Skipf("%s does not name a folder with that kustomize and a helm", variable)
			}
			for seed := range seeds {
				t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
					t.Parallel()
					files := buildGenerator{rand.New(rand.NewPCG(seed, 9))}.files()
					files[".portcullis.yaml"] = "version: 1\nargocd: {version: '" + argoCD + "'}\n"
					compareWithKustomize(t, programs, files)
				})
			}
		})
	}
}

func compareWithKustomize(t *testing.T, programs string, files Files) {
	t.Helper()
	dir := filepath.Join(files.Write(t), "new")
	var input, refusal, report strings.Builder
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !strings.Contains(name, "/charts/") {
			fmt.Fprintf(&input, "-- %s --\n%s", name, files[name])
		}
	}
	kustomize := exec.CommandContext(t.Context(), filepath.Join(programs, "kustomize"), "build", "--enable-helm",
		"--helm-command", filepath.Join(programs, "helm"), "--load-restrictor", "LoadRestrictionsNone", filepath.Join(dir, "prod"))
	kustomize.Stderr = &refusal
	printed, err := kustomize.Output()
	runWith(t, dir, &report, &report, "validate", ".")
	refusals := regexp.MustCompile(`(?m): error: .*(PostRenderFailed|ManifestInvalid)`).FindAllString(report.String(), -1)
	if (err != nil) != (len(refusals) > 0) {
		t.Fatalf("Kustomize: %v %s\nvalidate: %s\n%s", err, refusal.String(), report.String(), input.String())
	}
	if err != nil {
		t.Logf("both refuse it: %s%s", refusal.String(), refusals[0])
		return
	}
	want, got := map[string]any{}, map[string]any{}
	for document := range strings.SplitSeq(string(printed), "\n---\n") {
		var u unstructured.Unstructured
		if data, err := yaml.YAMLToJSON([]byte(document)); err != nil || json.Unmarshal(data, &u.Object) != nil {
			t.Fatalf("Kustomize printed %q", document)
		}
		if u.GetAnnotations()["helm.sh/hook"] != "test" { // Argo CD leaves those out.
			want[u.GetKind()+" "+u.GetNamespace()+"/"+u.GetName()] = u.Object
		}
	}
	var out strings.Builder
	runWith(t, dir, &out, &report, "build", "--show-secrets", "-o", "json", ".")
	var built struct {
		Objects []struct{ Object map[string]any }
	}
	if err := json.Unmarshal([]byte(out.String()), &built); err != nil {
		t.Fatalf("%v\n%s", err, report.String())
	}
	for _, o := range built.Objects {
		u := unstructured.Unstructured{Object: o.Object}
		got[u.GetKind()+" "+u.GetNamespace()+"/"+u.GetName()] = u.Object
	}
	if diff := cmp.Diff(want, got); diff != "" || len(built.Objects) != len(want) {
		t.Errorf("%d objects, want %d (-Kustomize +build):\n%s\n%s\n%s", len(built.Objects), len(want), diff, input.String(), report.String())
	}
}
