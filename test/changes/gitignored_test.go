package changes

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// written is a file of the overlay setup that a script writes, with the lines of the kustomization file that name it.
type written struct{ file, text, lines string }

func writtenFiles() map[string]written {
	const patch = "patches: [{patch: '{apiVersion: v1, kind: Secret, metadata: {name: login, labels: {a: b}}}'}]\n"
	login := Object("v1", "Secret", "login", "stringData: {user: admin}")
	return map[string]written{
		"resource":         {"local.yaml", login, "resources: [all.yaml, local.yaml]\n"},
		"patched resource": {"local.yaml", login, "resources: [all.yaml, local.yaml]\n" + patch},
		"folder":           {"local/kustomization.yaml", "secretGenerator: [{name: login, literals: [user=admin]}]\n", "resources: [all.yaml, local]\n"},
		"generator's file": {"local.txt", "admin", "resources: [all.yaml]\nsecretGenerator: [{name: login, files: [user=local.txt]}]\n"},
		"generator's env":  {"local.env", "user=admin\n", "resources: [all.yaml]\nsecretGenerator: [{name: login, envs: [local.env]}]\n"},
		"patch":            {"local.yaml", Object("apps/v1", "Deployment", "web", "spec: {replicas: 2}"), "resources: [all.yaml]\npatches: [{path: local.yaml}]\n"},
		"replacement": {
			"local.yaml", "source: {kind: Deployment}\ntargets: [{select: {kind: Deployment}, fieldPaths: [metadata.name]}]\n",
			"resources: [all.yaml]\nreplacements: [{path: local.yaml}]\n",
		},
		"values file": {"local.yaml", "a: one\n", "resources: [all.yaml]\nhelmGlobals: {chartHome: ../charts}\nhelmCharts: [{name: web, valuesFile: local.yaml}]\n"},
	}
}

func TestAFileThatGitIgnoresIsUnknown(t *testing.T) {
	ignores := []Files{
		{".gitignore": "local*\n"}, {"setup/.gitignore": "/local*\n"}, {".gitignore": "setup/local*\n"}, {".gitignore": "!local*\n", "setup/.gitignore": "local*\n"},
	}
	all := writtenFiles()
	for i, name := range slices.Sorted(maps.Keys(all)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := all[name]
			user := "env: [{name: USER, valueFrom: {secretKeyRef: {name: login, key: user}}}], "
			bare := Chart(ConfigMap("a: '{{ required \"set a\" .Values.a }}'")).With(Files{
				"setup/kustomization.yaml": w.lines, "README.md": "one\n",
				"setup/all.yaml": strings.Replace(Workload("Deployment", "web", "web", "web:tag-1", ""), "image:", user+"image:", 1),
			})
			whole, hidden := bare.With(Files{"setup/" + w.file: w.text}), bare.With(ignores[(i+*hiddenSeeds)%len(ignores)])
			nothing := Files{"README.md": "one\n", "other.yaml": InWeb("ConfigMap", "other", "")}
			if out, _ := diffOf(t, nothing, hidden, ""); strings.Contains(out, "error:") {
				t.Errorf("the new overlay has an error:\n%s", out)
			}
			if out, _ := diffOf(t, nothing, hidden.With(Files{"setup/.gitignore": "!local*\n"}), ""); !strings.Contains(out, "not found") {
				t.Errorf("the file is not missed although Git does not ignore it:\n%s", out)
			}
			applied := hidden.With(Files{"app.yaml": Application("web", "setup", prune)})
			if out, _ := diffOf(t, nothing, applied, ""); !strings.Contains(out, "error:") || !strings.Contains(out, "not found") {
				t.Errorf("the file is not missed although Argo CD reads the overlay from Git:\n%s", out)
			}
			if out, code := diffOf(t, hidden, hidden.replacing("README.md", "one", "two"), ""); code != cli.ExitOK || Findings(out) != "" {
				t.Errorf("an edit of the README gives exit code %d:\n%s", code, out)
			}
			out, code := diffOf(t, hidden, hidden.replacing("setup/all.yaml", "tag-1", "tag-2"), "")
			isCompared := code == cli.ExitOK && strings.Contains(out, "-> web:tag-2")
			if mayFail := name == "patched resource"; !isCompared && (!mayFail || code != cli.ExitFailure) {
				t.Errorf("a new tag gives exit code %d:\n%s", code, out)
			}
			for seed := range *hiddenSeeds / 4 {
				checkSameEdit(t, i**hiddenSeeds+seed, whole, hidden)
			}
		})
	}
}
