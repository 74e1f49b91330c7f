//go:build bridge

package cli_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// web is a chart that takes up to ten replicas, and prints a note.
func web(dir string) map[string]string {
	return map[string]string{
		dir + "/Chart.yaml":          "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		dir + "/values.yaml":         "replicas: 1\nnote: \"\"\n",
		dir + "/values.schema.json":  `{"type": "object", "properties": {"replicas": {"type": "integer", "maximum": 10}}}`,
		dir + "/templates/note.yaml": "{{ with .Values.note }}{{ fail . }}{{ end }}\n",
	}
}

// application installs the chart of a folder.
func application(folder, helm string) string {
	return "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: " + filepath.Base(folder) + ", namespace: argocd}\n" +
		"spec:\n  destination: {name: in-cluster, namespace: web}\n" +
		"  source:\n    repoURL: https://git.example.com/acme/fleet\n    path: " + folder + "\n    helm: " + helm + "\n"
}

// TestNothingHidesAWrongRelease: each repository has a release with 999 replicas that a file beside it could keep out of sight.
func TestNothingHidesAWrongRelease(t *testing.T) {
	wrong := application("lib/web", "{valuesObject: {replicas: 999}}")
	for name, files := range map[string]map[string]string{
		"an app of apps that installs itself": {
			"apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n", "apps/templates/self.yaml": application("apps", "{}"), "apps/templates/web.yaml": wrong,
		},
		"two charts that install each other": {
			"a/Chart.yaml": "apiVersion: v2\nname: a\nversion: 1.0.0\n", "a/templates/b.yaml": application("b", "{}"), "a/templates/web.yaml": wrong,
			"b/Chart.yaml": "apiVersion: v2\nname: b\nversion: 1.0.0\n", "b/templates/a.yaml": application("a", "{}"),
		},
		"a chart at the root of the repository": {"Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n", "releases/web.yaml": wrong},
		"a resource that is named as a chart":   {"team/Chart.yaml": "kind: ConfigMap\napiVersion: v1\nmetadata: {name: a}\n", "team/web.yaml": wrong},
		"an umbrella chart in an app of apps": {
			"apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n", "apps/templates/team.yaml": strings.Replace(application("apps/team", "x"), "    helm: x\n", "", 1),
			"apps/team/Chart.yaml":  "apiVersion: v2\nname: team\nversion: 1.0.0\ndependencies: [{name: web, version: 1.0.0, repository: file://../../lib/web}]\n",
			"apps/team/values.yaml": "web: {replicas: 999}\n",
		},
		"a kind in quotes": {
			"apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n", "apps/templates/web.yaml": strings.Replace(wrong, "kind: Application", `kind: "Application"`, 1),
		},
		"a condition that only Argo CD knows": {"set.yaml": `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: web, namespace: argocd}
spec:
  goTemplate: true
  generators: [{clusters: {}}]
  template:
    metadata: {name: '{{ .name }}'}
    spec:
      destination: {name: '{{ .name }}', namespace: web}
      source:
        repoURL: https://git.example.com/acme/fleet
        path: lib/web
        helm:
          values: |
            replicas: 999
            {{- if .metadata.labels.monitored }}
            monitored: true
            {{- end }}
`},
		"what looks like a mark": {"web.yaml": application("lib/web", `{valuesObject: {replicas: "⟦n⟧"}}`)},
	} {
		t.Run(name, func(t *testing.T) {
			dir := layOut(t, web("lib/web"), files)
			want := cli.ExitFaults
			installsItself := files["apps/templates/self.yaml"] != ""
			if !installsItself && files["apps/templates/web.yaml"]+files["a/templates/web.yaml"] != "" {
				want = cli.ExitFailure // A root chart's bare defaults are a guess: the release is reported, and counts as not checked.
			}
			if got := runIn(t, dir, "", []string{"validate", "."}); got.code != want || !strings.Contains(got.stdout, "must be ") {
				t.Errorf("exits with %d:\n%s%s", got.code, got.stdout, got.stderr)
			}
		})
	}
}

// TestNoChartSeesWhatGitKeeps: the checkout of a pipeline has its credentials there.
func TestNoChartSeesWhatGitKeeps(t *testing.T) {
	for name, c := range map[string]struct {
		file  string
		links map[string]string // what each link leads to
	}{
		"by its name":                      {file: "/.git/config"},
		"by a link to the file":            {"/leak", map[string]string{"leak": ".git/config"}},
		"by a link to the folder":          {"/leak/config", map[string]string{"leak": ".git"}},
		"by links that lead to each other": {"/a/b/config", map[string]string{"a": "lib/notes", "lib/notes/b": "../../g", "g": ".git"}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := layOut(t, web("lib/web"), map[string]string{
				".git/config":         "[http]\n\textraheader = AUTHORIZATION: basic c2VjcmV0\n",
				"lib/notes/README.md": "",
				"web.yaml":            application("lib/web", "{fileParameters: [{name: note, path: "+c.file+"}]}"),
			})
			for link, target := range c.links {
				if err := os.Symlink(target, filepath.Join(dir, link)); err != nil {
					t.Fatal(err)
				}
			}
			if got := runIn(t, dir, "", []string{"validate", "."}); strings.Contains(got.stdout+got.stderr, "c2VjcmV0") || !strings.Contains(got.stdout, "not found") {
				t.Errorf("standard output:\n%s", got.stdout)
			}
		})
	}
}

// TestNoLinkLeadsOutOfTheRepository: a pipeline has files of others beside the checkout.
func TestNoLinkLeadsOutOfTheRepository(t *testing.T) {
	outside := layOut(t, map[string]string{"other.yaml": "apiVersion: harbor.harbor-operator.io/v1alpha1\nkind: Label\nmetadata: {name: secret-project}\nspec: {colour: red}\n"})
	dir := layOut(t, map[string]string{".git/config": "", "a.yaml": "kind: Service\napiVersion: v1\nmetadata: {name: a}\n"})
	if err := os.Symlink(filepath.Join(outside, "other.yaml"), filepath.Join(dir, "b.yaml")); err != nil {
		t.Fatal(err)
	}
	var stdout, stderr bytes.Buffer
	code := cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr, Lookup: func(string) (string, bool) { return "", false },
		DirFS: func(name string) fs.FS { return os.DirFS(filepath.Join(dir, name)) },
		Root: func(name string) (fs.FS, error) {
			root, err := os.OpenRoot(filepath.Join(dir, name))
			if err != nil {
				return nil, err
			}
			return root.FS(), nil
		},
	}, []string{"validate", "."})
	if code != cli.ExitOK || strings.Contains(stdout.String(), "secret-project") || !strings.Contains(stderr.String(), `skipped "b.yaml": it leads to no file of the repository`) {
		t.Errorf("exits with %d:\n%s%s", code, stdout.String(), stderr.String())
	}
}

func layOut(t *testing.T, all ...map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for _, files := range all {
		for name, text := range files {
			file := filepath.Join(dir, name)
			if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	return dir
}
