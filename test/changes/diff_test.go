package changes

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var update = flag.Bool("update", false, "rewrite the golden files")

const noisy = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  labels: {helm.sh/chart: 'web-{{ replace "+" "_" .Chart.Version }}'}
  annotations: {id: '{{ randAlpha 12 }}', at: '{{ now.UnixNano }}'}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: web}}
  template:
    metadata:
      labels: {app: web}
      annotations: {checksum/secret: '{{ sha256sum .Values.password }}'}
    spec:
      containers:
        - name: web
          image: web:{{ .Values.tag }}
          env: {{ toJson .Values.env }}
---
apiVersion: v1
kind: Secret
metadata: {name: web, annotations: {id: '{{ randAlpha 12 }}'}}
stringData: {given: '{{ .Values.password }}'}
`

const defaults = "replicas: 1\ntag: v1\npassword: ''\nenv: []\n"

func web(spec string) Files { return Flux(noisy, spec).With(Files{"charts/web/values.yaml": defaults}) }

// published returns a release of a chart repository, whose charts the folder vendor holds.
func published(version string) Files {
	files := Flux("", "").With(Files{"apps/web.yaml": Object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web, namespace: web",
		"spec:\n  interval: 1m\n  chartRef: {kind: OCIRepository, name: web}\n  values: {tag: <<v1|v2>>}") +
		Object("source.toolkit.fluxcd.io/v1", "OCIRepository", "web, namespace: web", "spec:\n  interval: 1m\n  url: oci://example.com/web\n  ref: {tag: "+version+"}")})
	for name, text := range Bumped(Chart(noisy+"<<|"+ConfigMap("a: b")+">>"), strings.Replace(defaults, "1", "<<1|2>>", 1)) {
		files[strings.Replace(name, "charts/", "vendor/", 1)] = text
	}
	return files
}

func TestDiff(t *testing.T) {
	patch := "resources: [../apps]\npatches:\n- target: {kind: HelmRelease}\n  patch: |\n    apiVersion: helm.toolkit.fluxcd.io/v2\n    kind: HelmRelease\n    metadata: {name: web}\n    spec:\n      values:\n        env: []\n"
	for name, files := range map[string]Files{
		"same":       web(""),
		"only-noise": Bumped(web(""), defaults),
		"values":     web("values:\n    tag: <<v1|v2>>\n<<    replicas: 3\n|>>    env:\n<<|    - {name: A, value: a}\n>>    - {name: B, value: <<b|c>>}"),
		"restart":    web("values: {password: <<one|two>>}"),
		"chart-edit": web("values: {tag: <<v1|v2>>}").With(Files{
			"charts/web/values.yaml": strings.Replace(defaults, "1", "<<1|2>>", 1), "charts/web/templates/more.yaml": ConfigMap("a: <<b|c>>"),
		}),
		"chart-bump":    published("<<1.0.0|2.0.0>>"),
		"chart-missing": published("3.0.0"),
		"base-missing":  published("<<0.1.0|2.0.0>>"),
		"clusters": web("values:\n    tag: <<v1|v2>>\n    replicas: 2").With(Files{
			"clusters/test/sync.yaml": Cluster("test") + Kustomization("apps", "./test", "prune: true"),
			"apps/kustomization.yaml": "resources: [web.yaml]\n", "test/kustomization.yaml": patch + "<<        replicas: 5\n|>>",
		}),
		"variable": web("values: {tag: '${tag}'}").With(Files{
			"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, postBuild: {substitute: {tag: <<v1|v2>>}}"),
		}),
		"post-renderer": web("values: {replicas: <<1|2>>}\n  postRenderers: [{kustomize: {images: [{name: web, newTag: <<v3|v4>>}]}}]"),
		"ignore-differences": Argo(Workload("Deployment", "web", "a", "a:<<1|2>>", "replicas: <<1|2>>, minReadySeconds: <<1|2>>"), "web",
			`ignoreDifferences: [{group: apps, kind: "*", jsonPointers: [/spec/replicas], jqPathExpressions: ['.spec.template.spec.containers[] | select(.name == "app").image']}]`),
		"plugin":  {"a/x.txt": "x", "app.yaml": Application("web", "a, plugin: {name: <<a|b>>}", "")},
		"removed": Flux("{{ if .Values.enabled }}\n"+Claim("a", "1Gi", "")+Claim("b"+keep, "1Gi", "")+"{{ end }}", "values: {enabled: <<true|false>>}"),
	} {
		t.Run(name, func(t *testing.T) {
			args := []string{"diff", "--exit-code"}
			if files["vendor/web/Chart.yaml"] != "" {
				args = append(args, "--charts", "new/vendor")
			}
			out, code := Run(t, files.Write(t), args...)
			testfile.Golden(t, *update, "testdata/"+name+".txt", fmt.Sprintf("%sexit code %d\n", out, code))
		})
	}
}

func TestSecretsAppearInNoFormat(t *testing.T) {
	leaky := "a: '{{ .Values.motto }}', b: '{{ b64enc .Values.password }}', c: '{{ .Values.pin }}', d: '{{ .Values.host }}', e: '{{ .Values.secrets.db }}'"
	dir := Flux(ConfigMap(leaky)+"<<|"+Object("v1", "ConfigMap", "added", "data: {"+leaky+"}")+">>",
		"valuesFrom: [{kind: Secret, name: more}]\n  values: {password: zqzqzq<<1|2>>, host: '${host}', secrets: {db: zqdatabase<<1|2>>}}").With(Files{
		"apps/secret.yaml": Object("v1", "Secret", "more, namespace: web", "stringData: {values.yaml: '{motto: zqmotto<<1|2>>, pin: zq<<1|2>>}'}"),
		"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: vars}]}") +
			Object("v1", "Secret", "vars, namespace: flux-system", "stringData: {host: zqhost<<1|2>>}"),
	}).Write(t)
	for _, format := range []string{"text", "json", "markdown", "html"} {
		if out, code := Run(t, dir, "diff", "-o", format); code != 0 || strings.Contains(out, "zq") || strings.Contains(out, "enF6") || !strings.Contains(out, "data.c") {
			t.Fatalf("%s, exit code %d:\n%s", format, code, out)
		}
	}
}

func TestUnchangedReleasesAreNotRendered(t *testing.T) {
	files := Flux(`{{ if .Values.broken }}{{ fail "rendered" }}{{ end }}`, "values: {broken: true}").
		With(Files{
			"clusters/test/sync.yaml": Cluster("test") + Kustomization("apps", "./test", "prune: true"),
			"test/other.yaml":         HelmRelease("other", "values: {<<|broken: false>>}"),
		})
	// The change does not reach the cluster of the broken release, whose render would count as an existing finding.
	if out, code := Run(t, files.Write(t), "validate", "-o", "json"); code != 0 || !strings.Contains(out, `"unchanged": 1`) || strings.Contains(out, `"existing"`) {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}
