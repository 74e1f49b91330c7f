package cli_test

import (
	"bytes"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// onTerminal returns what a command prints on a terminal without colours. The store may be nil.
func (files tree) onTerminal(t *testing.T, store memo.Store, line string) string {
	t.Helper()
	var out bytes.Buffer
	env := files.env(&out)
	env.StdoutTerminal, env.Stderr, env.Stdin = true, io.Discard, strings.NewReader(files["stdin"])
	env.Lookup = func(name string) (string, bool) { return map[string]string{"NO_COLOR": "1"}[name], name == "NO_COLOR" }
	env.Cache = func() memo.Store { return store }
	cli.Run(t.Context(), env, strings.Fields(line))
	return out.String()
}

func TestATerminalShowsTheSourceLine(t *testing.T) {
	application := argoApp("a", "web", "{valuesObject: {replica: 2}}")
	files := webChart().with(tree{"a.yaml": application, "stdin": application})
	const want = `:10:27: warning: Application argocd/a [UnknownValue]
    10 |     helm: {valuesObject: {replica: 2}}
       |                           ^^^^^^^
* spec.source.helm.valuesObject.replica
  unknown key
  Fix: did you mean "replicas"?
  Source: chart web 1.0.0

1 passed, 0 failed, 1 warning, 0 skipped
To look up a code, run: portcullis explain UnknownValue
`
	for path, name := range map[string]string{".": "a.yaml", "-": "stdin"} {
		if got := files.onTerminal(t, nil, "validate "+path); got != name+want {
			t.Errorf("validate %s prints:\n%s\nwant:\n%s", path, got, name+want)
		}
	}
}

func TestTheCacheKeepsTheFormsOfTerminalAndPipeApart(t *testing.T) {
	files, store := webChart().with(tree{"a.yaml": argoApp("a", "web", "{valuesObject: {replica: 2}}")}), &countingStore{}
	piped := store.run(t, files, "validate .")
	if got := files.onTerminal(t, store, "validate ."); !strings.Contains(got, "Fix:") {
		t.Errorf("a terminal gets:\n%s", got)
	}
	if got := store.run(t, files, "validate ."); got != piped || strings.Contains(got, "Fix:") {
		t.Errorf("a pipe gets:\n%s", got)
	}
}

func TestUserTextStaysTextOnATerminal(t *testing.T) {
	files := userTextRepository().with(tree{
		"new/apps/comment.yaml": argoApp("comment", "chart", "{valuesObject: {mode: c}} # \u202e ##[error]d "+withPassword),
		"new/apps/escape.yaml":  argoApp("escape", "chart", "\x1b[2J"),
	})
	active := regexp.MustCompile(`(?m)[\x00-\x08\x0b-\x1f\x7f-\x{9f}\x{202e}]|^\s*::|##(vso)?\[|hunter2`)
	for _, line := range []string{"validate new", "validate --base old new"} {
		if got := files.onTerminal(t, nil, line); active.MatchString(got) || !strings.Contains(got, `{mode: c}} # \u202e`) {
			t.Errorf("%s prints:\n%s", line, got)
		}
	}
}

func TestATerminalShowsNoValueThatComesFromASecret(t *testing.T) {
	const release = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: apps}
spec:
  interval: 10m
  chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}}
  valuesFrom: [{kind: Secret, name: values}]
`
	for name, c := range map[string]struct {
		files tree
		want  string
	}{
		"a Secret": {tree{"app/all.yaml": release + "---\napiVersion: v1\nkind: Secret\nmetadata: {name: values, namespace: apps}\n" +
			"stringData:\n  values.yaml: |\n    replicas: pin\n"}, "|     replicas: [masked]\n"},
		"a file of a secretGenerator": {tree{
			"app/release.yaml": release, "app/values.yaml": "replicas: pin\n",
			"app/kustomization.yaml": "resources: [release.yaml]\ngeneratorOptions: {disableNameSuffixHash: true}\n" +
				"secretGenerator: [{name: values, namespace: apps, files: [values.yaml]}]\n",
		}, "| replicas: [masked]\n"},
		"a password under another key": {
			tree{"app/a.yaml": argoApp("a", "web", "\n      valuesObject:\n        password: pin-1234\n        replicas: pin-1234")}, "replicas: [masked]\n",
		},
	} {
		got := webChart().with(c.files).onTerminal(t, nil, "validate .")
		if !strings.Contains(got, c.want) || regexp.MustCompile(`\bpin\b`).MatchString(got) {
			t.Errorf("%s gives:\n%s", name, got)
		}
	}
}
