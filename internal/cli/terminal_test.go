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

// The Application misspells the value replicas. Its line is quoted from a file and from standard input alike.
func TestATerminalShowsTheSourceLine(t *testing.T) {
	application := argoApp{name: "a", helm: "{valuesObject: {replica: 2}}"}.yaml()
	files := webChart().with(repoFiles{"a.yaml": application, "stdin": application})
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

// Only a terminal gets a line that starts with "Fix:".
func TestTheCacheKeepsTheFormsOfTerminalAndPipeApart(t *testing.T) {
	files := webChart().with(repoFiles{"a.yaml": argoApp{name: "a", helm: "{valuesObject: {replica: 2}}"}.yaml()})
	cache := &countingCache{}

	piped := cache.run(t, files, "validate .")
	onTerminal := files.onTerminal(t, cache, "validate .")
	pipedAgain := cache.run(t, files, "validate .")

	expectContains(t, onTerminal, "Fix:")
	expectOmits(t, pipedAgain, "Fix:")
	if pipedAgain != piped {
		t.Errorf("after a run on a terminal, a pipe gets:\n%s\nwant:\n%s", pipedAgain, piped)
	}
}

// Quoted source lines have no control characters, CI commands or passwords.
func TestUserTextStaysTextOnATerminal(t *testing.T) {
	files := userTextRepository().with(repoFiles{
		"new/apps/comment.yaml": argoApp{
			name: "comment",
			path: "chart",
			helm: "{valuesObject: {mode: c}} # \u202e ##[error]d " + urlWithPassword,
		}.yaml(),
		"new/apps/escape.yaml": argoApp{name: "escape", path: "chart", helm: "\x1b[2J"}.yaml(),
	})
	const ciCommand = `^\s*::|##(vso)?\[`
	const passwordInURL = "hunter2"
	unsafeText := regexp.MustCompile("(?m)" + controlCharacter + "|" + ciCommand + "|" + passwordInURL)
	for _, line := range []string{"validate new", "validate --base old new"} {
		got := files.onTerminal(t, nil, line)

		expectContains(t, got, `{mode: c}} # \u202e`)
		if found := unsafeText.FindString(got); found != "" {
			t.Errorf("%s prints %q as it is:\n%s", line, found, got)
		}
	}
}

// The secret "pin" is no valid number of replicas, so its source line is quoted.
func TestATerminalShowsNoValueThatComesFromASecret(t *testing.T) {
	const release = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: apps}
spec:
  interval: 10m
  chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}}
  valuesFrom: [{kind: Secret, name: values}]
`

	tests := []struct {
		name     string
		files    repoFiles
		wantLine string
	}{
		{
			name: "a Secret",
			files: repoFiles{"app/all.yaml": release + `---
apiVersion: v1
kind: Secret
metadata: {name: values, namespace: apps}
stringData:
  values.yaml: |
    replicas: pin
`},
			wantLine: "|     replicas: [masked]\n",
		},
		{
			name: "a file of a secretGenerator",
			files: repoFiles{
				"app/release.yaml": release,
				"app/values.yaml":  "replicas: pin\n",
				"app/kustomization.yaml": `resources: [release.yaml]
generatorOptions: {disableNameSuffixHash: true}
secretGenerator: [{name: values, namespace: apps, files: [values.yaml]}]
`,
			},
			wantLine: "| replicas: [masked]\n",
		},
		{
			name: "a password under another key",
			files: repoFiles{"app/a.yaml": argoApp{name: "a", helm: `
      valuesObject:
        password: pin-1234
        replicas: pin-1234`}.yaml()},
			wantLine: "replicas: [masked]\n",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := webChart().with(tt.files).onTerminal(t, nil, "validate .")

			expectContains(t, got, tt.wantLine)
			if regexp.MustCompile(`\bpin\b`).MatchString(got) {
				t.Errorf("the output reveals the secret:\n%s", got)
			}
		})
	}
}

// onTerminal returns what a command prints on a terminal without colours. The cache may be nil.
func (files repoFiles) onTerminal(t *testing.T, cache memo.Store, line string) string {
	t.Helper()

	var out bytes.Buffer
	env := files.env(&out)
	env.StdoutTerminal = true
	env.Stderr = io.Discard
	env.Stdin = strings.NewReader(files["stdin"])
	env.Lookup = onlyNoColor
	env.Cache = func() memo.Store { return cache }
	cli.Run(t.Context(), env, strings.Fields(line))
	return out.String()
}
