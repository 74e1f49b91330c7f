package changes

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/credentials"
)

// runAtRoot runs a command line as it is in a directory from Write.
func runAtRoot(t *testing.T, dir string, args ...string) (string, int) {
	t.Helper()
	var out strings.Builder
	code := runWith(t, dir, &out, &out, args...)
	return out.String(), code
}

func runWith(t *testing.T, dir string, stdout, stderr io.Writer, args ...string) int {
	t.Helper()
	return cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: stdout, Stderr: stderr, WorkingDir: dir, Lookup: func(string) (string, bool) { return "", false },
		CreateFile: func(name string, content []byte) error { return os.WriteFile(filepath.Join(dir, name), content, 0o600) },
		DirFS: func(name string) fs.FS {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			return os.DirFS(name)
		},
	}, args)
}

// TestNoCommandPrintsACredential gives each to a release that renders it and to one that fails with it.
func TestNoCommandPrintsACredential(t *testing.T) {
	const template = `{{ if .Values.fail }}{{ fail (print "refused " (toJson .Values.given) (upper (toJson .Values.given))) }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: '{{ .Release.Name }}'}
data:
  given: {{ toJson .Values.given | quote }}
  loud: {{ toJson .Values.given | upper | quote }}`
	table := credentials.Table()
	table["variable of a Secret"] = `"${hook}"`
	for name, given := range table {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := Flux(template, "values: {given: <<none|"+given+">>}").With(Files{
				"apps/failing.yaml": HelmRelease("failing", "values: {<<|fail: true, >>given: <<none|"+given+">>}"),
				"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: vars}]}") +
					Object("v1", "Secret", "vars, namespace: flux-system", "stringData: {hook: zq81hook}"),
				".git/HEAD": "ref: refs/heads/main\n",
			}).Write(t)
			for name, out := range everyOutput(t, dir) {
				if name == "images new" {
					continue
				}
				if strings.Contains(strings.ToLower(out), credentials.Sign) || !strings.Contains(out, "masked") {
					t.Errorf("%s: %.1500s", name, out)
				}
			}
		})
	}
}

func TestReportsEqualTheOutputOfTheirCommands(t *testing.T) {
	dir := web("values: {tag: <<v1|v2>>}").Write(t)
	args := []string{"validate", "--base", "old", "new", "--report", "diff-markdown=diff.md"}
	if out, code := runAtRoot(t, dir, args...); code != cli.ExitOK {
		t.Fatalf("exit code %d:\n%s", code, out)
	}
	want, _ := Run(t, dir, "diff", "-o", "markdown")
	if got, err := os.ReadFile(filepath.Join(dir, "diff.md")); string(got) != want {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
	if out, code := runAtRoot(t, dir, args...); code != cli.ExitFailure || !strings.Contains(out, `"diff.md" already exists`) {
		t.Errorf("an existing file gives exit code %d:\n%s", code, out)
	}
}

func TestReleasesOfOtherToolsAreCounted(t *testing.T) {
	dir := Files{
		"helmfile.yaml.gotmpl": "releases:\n{{ if .Values.a }}\n- name: one\n  set:\n  - name: x\n{{ end }}\n- chart: a/b\n  name: two\n",
		"web/fleet.yaml":       "helm: {chart: web}\n",
		"k3s.yaml":             Object("helm.cattle.io/v1", "HelmChart", "web", "spec: {chart: web}"),
		"chart-values.yaml":    "releases:\n- {name: x, chart: y}\n",
	}.Write(t)
	out, code := runAtRoot(t, dir, "validate", "new")
	for _, want := range []string{"release one", "release two", "Fleet", "k3s", "helmfile template | portcullis validate -", " 4 not checked"} {
		if code != cli.ExitFailure || !strings.Contains(out, want) {
			t.Fatalf("exit code %d, want %q in:\n%s", code, want, out)
		}
	}
}

func TestManySchemaChangesAreSummarized(t *testing.T) {
	dir := Flux(CRD("example.com", "<<old: {type: string}|a: {type: string}, b: {type: string}, c: {type: string}, d: {type: string}, e: {type: string}>>"), "").Write(t)
	if out, _ := Run(t, dir, "diff"); !strings.Contains(out, "- v1 spec.old") || !strings.Contains(out, "1 removed, 0 changed, 5 added") {
		t.Error(out)
	}
}

func TestAReferenceForAPluginIsNoInvalidValue(t *testing.T) {
	for host, invalid := range map[string]bool{"<path:kv/web#host>": false, "a.<secret:domain>": false, "<vault:web~host>": false, "a.<domain>": true} {
		ingress := Object("networking.k8s.io/v1", "Ingress", "web", "spec: {rules: [{host: '{{ .Values.host }}'}]}")
		files := Argo(ingress, "web", "").With(Files{"charts/web/values.yaml": "host: " + host + "\n"})
		if out := runOnNew(t, files, nil, "validate", "."); strings.Contains(out, "[ObjectInvalid]") != invalid {
			t.Errorf("%s: want invalid = %v:\n%s", host, invalid, out)
		}
		files = Flux(ingress, "values: {host: '"+host+"'}")
		if out := runOnNew(t, files, nil, "validate", "."); !strings.Contains(out, "[ObjectInvalid]") {
			t.Errorf("%s: Flux has no plugin that replaces it:\n%s", host, out)
		}
	}
}
