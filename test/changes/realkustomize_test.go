package changes_test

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

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

var buildSeeds = flag.Uint64("builds", 12, "number of seeds for each Kustomize in TestChartsAreBuiltAsByKustomize")

// Random overlays over helmCharts are built with the real programs of two releases of Argo CD.
// Portcullis must refuse the same overlays, and build the same objects from the others.
func TestChartsAreBuiltAsByKustomize(t *testing.T) {
	seeds := *buildSeeds
	if spec.AllTrials() {
		seeds = max(seeds, 200)
	}

	tests := []struct{ argoCD, variable string }{
		{argoCD: "3.2", variable: "KUSTOMIZE_57"},
		{argoCD: "3.5", variable: "KUSTOMIZE_58"},
	}
	for _, tt := range tests {
		t.Run("Argo CD "+tt.argoCD, func(t *testing.T) {
			programs := os.Getenv(tt.variable)
			if programs == "" {
				t.Skipf("%s does not name a folder with that kustomize and a helm", tt.variable)
			}

			for seed := range seeds {
				t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
					t.Parallel()
					files := buildGenerator{random: rand.New(rand.NewPCG(seed, 9))}.files()
					files[".portcullis.yaml"] = "version: 1\nargocd: {version: '" + tt.argoCD + "'}\n"

					compareWithKustomize(t, programs, files)
				})
			}
		})
	}
}

// compareWithKustomize builds the overlay prod with Portcullis, and with the kustomize in the folder programs.
func compareWithKustomize(t *testing.T, programs string, files Files) {
	t.Helper()
	dir := filepath.Join(files.Write(t), "new")
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !strings.Contains(name, "/charts/") {
			t.Logf("-- %s --\n%s", name, files[name])
		}
	}

	printed, kustomizeErr := runKustomize(t, programs, filepath.Join(dir, "prod"))
	report, _ := runIn(t, dir, "validate", ".") // An overlay that builds may have other errors.

	refused := regexp.MustCompile(`: error: .*(PostRenderFailed|ManifestInvalid)`).MatchString(report)
	if wantRefused := kustomizeErr != nil; refused != wantRefused {
		t.Fatalf("refused = %t, want %t\nkustomize: %v\nvalidate: %s", refused, wantRefused, kustomizeErr, report)
	}
	if refused {
		t.Logf("both refuse it: %v\n%s", kustomizeErr, report)
		return
	}

	if diff := cmp.Diff(parseKustomizeOutput(t, printed), buildObjects(t, dir)); diff != "" {
		t.Errorf("the objects differ (-kustomize +portcullis):\n%s\nvalidate: %s", diff, report)
	}
}

// runKustomize returns what the real kustomize builds from an overlay.
func runKustomize(t *testing.T, programs, overlay string) (string, error) {
	t.Helper()

	var stderr strings.Builder
	kustomize := exec.CommandContext(t.Context(), filepath.Join(programs, "kustomize"), "build", "--enable-helm",
		"--helm-command", filepath.Join(programs, "helm"), "--load-restrictor", "LoadRestrictionsNone", overlay)
	kustomize.Stderr = &stderr
	printed, err := kustomize.Output()
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, stderr.String())
	}

	return string(printed), nil
}

// parseKustomizeOutput returns the objects by their IDs, without the Helm tests that Argo CD leaves out.
func parseKustomizeOutput(t *testing.T, printed string) map[string]any {
	t.Helper()

	objects := map[string]any{}
	for document := range strings.SplitSeq(printed, "\n---\n") {
		var object unstructured.Unstructured
		if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
			t.Fatalf("parsing the output of kustomize: %v\n%s", err, document)
		}
		if object.GetAnnotations()["helm.sh/hook"] != "test" {
			objects[objectID(object)] = object.Object
		}
	}

	return objects
}

// buildObjects returns the objects of portcullis build by their IDs, none of which may come twice.
func buildObjects(t *testing.T, dir string) map[string]any {
	t.Helper()

	var stdout, stderr strings.Builder
	args := []string{"build", "--show-secrets", "-o", "json", "."}
	exitCode := cli.Run(t.Context(), cliEnv(dir, &stdout, &stderr), args)
	var built struct {
		Objects []struct{ Object map[string]any }
	}
	if err := json.Unmarshal([]byte(stdout.String()), &built); err != nil {
		t.Fatalf("build exits with %d and prints no JSON: %v\n%s", exitCode, err, stderr.String())
	}

	objects := map[string]any{}
	for _, item := range built.Objects {
		id := objectID(unstructured.Unstructured{Object: item.Object})
		if _, seen := objects[id]; seen {
			t.Errorf("build prints %s twice, want it once", id)
		}
		objects[id] = item.Object
	}

	return objects
}

// objectID returns "Kind namespace/name".
func objectID(object unstructured.Unstructured) string {
	return object.GetKind() + " " + object.GetNamespace() + "/" + object.GetName()
}

// buildGenerator draws an overlay "prod" over charts. An option that is listed twice is twice as likely.
type buildGenerator struct{ random *rand.Rand }

// files returns a base with charts, and the overlay prod that includes it in one of several ways.
func (g buildGenerator) files() Files {
	merge := "{name: web-settings, behavior: merge, literals: [c=d]" +
		g.oneOf("", ", namespace: own", ", namespace: inner") + "}"
	charts := g.chart("web") + g.sometimes(3, ", "+g.chart("db"))
	files := Files{
		"base/kustomization.yaml": "helmCharts: [" + charts +
			"]\nconfigMapGenerator: [{name: made, literals: [a=b]}" + g.sometimes(25, ", "+merge) + "]\n" +
			g.settings("inner"),
		"base/charts/store/Chart.yaml":         "apiVersion: v2\nname: store\nversion: 1.0.0\n",
		"base/charts/store/values.yaml":        "shared: false\n",
		"base/charts/store/crds/disk.yaml":     DiskCRD{Group: "example.com"}.YAML(),
		"base/charts/store/templates/all.yaml": storeTemplates,
		"prod/more.yaml": Object{
			APIVersion: "networking.k8s.io/v1",
			Kind:       "Ingress",
			Name:       "web",
			Body:       "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}",
		}.YAML() +
			g.sometimes(8, Object{Kind: "ConfigMap", Name: "shared"}.YAML()) +
			g.sometimes(
				4,
				Object{
					APIVersion: "rbac.authorization.k8s.io/v1",
					Kind:       "RoleBinding",
					Name:       "web",
					Body: `roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: web, namespace: default}]`,
				}.YAML(),
			),
	}

	bases, components := "../base", ""
	switch g.random.IntN(7) {
	case 0: // An overlay in between.
		bases = "../middle"
		files["middle/kustomization.yaml"] = "resources: [../base]\n" + g.settings("middle")
	case 1: // The same base in two namespaces.
		bases = "../a, ../b"
		files["a/kustomization.yaml"] = "resources: [../base]\nnamespace: a\n" +
			g.oneOf("", "nameSuffix: -a\n", "nameSuffix: -a\n")
		files["b/kustomization.yaml"] = "resources: [../base]\nnamespace: b\n"
	case 2: // A second base with a chart.
		bases = "../base, ../other"
		files["other/kustomization.yaml"] = "helmGlobals: {chartHome: ../base/charts}\nhelmCharts: [" +
			g.chart("db") + "]\n" +
			g.sometimes(2, g.settings("other"))
	case 3: // A component with a chart.
		components = "components: [../team]\n"
		files["team/kustomization.yaml"] = `apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
helmGlobals: {chartHome: ../base/charts}
` +
			"helmCharts: [" + g.chart("team") + "]\n" + g.settings("team")
	}
	files["prod/kustomization.yaml"] = "resources: [" + bases + ", more.yaml]\n" + components +
		g.sometimes(8, "configMapGenerator: ["+merge+"]\n") + g.settings("outer")
	return files
}

// chart returns an item of helmCharts, with values that switch parts of storeTemplates on.
func (g buildGenerator) chart(release string) string {
	options := g.sometimes(3, ", namespace: own") +
		g.sometimes(6, ", includeCRDs: true") +
		g.sometimes(3, ", skipHooks: true", ", skipTests: true")
	values := g.sometimes(12, "labels: {app: web}, ", "labels: {tier: front}, ", "numberedKey: true, ") +
		g.sometimes(3, "annotations: {scrape: true, port: 9090}, ", "annotatesTwice: true, ") +
		g.sometimes(5, "shared: true, ")
	hook := g.sometimes(
		3,
		"hook: {key: name, event: pre-install}",
		"hook: {key: name, event: test}",
		"hook: {key: name, event: later}",
		"hook: {key: name, event: post-install}",
		"hook: {key: generateName, event: "+g.oneOf("test", "post-install")+"}",
	)

	return "{name: store, releaseName: " + release + options + ", valuesInline: {" + values + hook + "}}"
}

// settings returns fields of a kustomization. The names and labels that they add are called after their layer.
func (g buildGenerator) settings(layer string) string {
	jsonPatch := func(target, op, path, value string) string {
		return fmt.Sprintf(
			`{target: {kind: %s}, patch: '[{"op": %q, "path": %q, "value": %s}]'}`,
			target,
			op,
			path,
			value,
		)
	}
	namespace := g.oneOf("", ", namespace: own", ", namespace: inner", ", namespace: outer")
	patch := g.oneOf(
		"{patch: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web"+namespace+"}, spec: {replicas: 2}}'}",
		"{patch: '{apiVersion: v1, kind: ServiceAccount, metadata: {name: "+
			g.oneOf("web", "web", "web", "db")+", labels: {LAYER: a}}}'}",
		jsonPatch("Service", "add", "/metadata/annotations/LAYER", `"a"`),
		jsonPatch("Service", "add", "/metadata/annotations", `{"LAYER": "a"}`),
		jsonPatch("Service, name: web", "replace", "/metadata/name", `"LAYER"`),
		jsonPatch("Deployment", g.oneOf("add", "add", "remove"), "/spec/replicas", "2"),
		"{target: {kind: Service}, patch: '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: null}}'}",
		"{target: {kind: Pod}, patch: '{apiVersion: v1, kind: Pod, metadata: {name: a}, $patch: delete}'}",
	)

	text := g.sometimes(2, "namespace: LAYER\n")
	text += g.sometimes(2, "patches: ["+patch+"]\n")
	text += g.sometimes(2,
		"namePrefix: LAYER-\n",
		"images: [{name: web, newTag: LAYER}]\n",
		"labels: [{pairs: {LAYER: a}, includeSelectors: true}]\n",
		"commonAnnotations: {LAYER: a}\n",
		"replicas: [{name: "+g.oneOf("web", "web", "web", "db")+", count: 3}]\n",
		"replacements: [{source: {kind: Deployment, name: web}, "+
			"targets: [{select: {kind: Ingress}, fieldPaths: [metadata.labels.LAYER], options: {create: true}}]}]\n",
	)
	return strings.ReplaceAll(text, "LAYER", layer)
}

func (g buildGenerator) oneOf(texts ...string) string { return oneOf(g.random, texts...) }

// sometimes returns one of some texts in one of n cases, and else nothing.
func (g buildGenerator) sometimes(n int, texts ...string) string {
	if g.random.IntN(n) > 0 {
		return ""
	}

	return g.oneOf(texts...)
}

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
      containers:
        - name: app
          image: 'web:1'
          envFrom: [{configMapRef: {name: made}}, {configMapRef: {name: {{ .Release.Name }}-settings}}]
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
