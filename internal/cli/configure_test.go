package cli_test

import (
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestInvalidConfigurationIsRefusedWithItsCause(t *testing.T) {
	tests := []struct {
		name      string
		config    string
		wantError string // A regular expression. ":2:" is the line in the configuration.
	}{
		{name: "no version", config: "exclude: []", wantError: `:1: "version: 1" is required`},
		{
			name:      "a later version, before its unknown keys",
			config:    "future: 1\nversion: 2",
			wantError: `\A[^\n]*:2: version: format "2" is not supported`,
		},
		{
			name:      "a misspelt key",
			config:    "version: 1\nignore: []",
			wantError: `:2: ignore: unknown key; did you mean "ignores"`,
		},
		{
			name:      "an ignore without a reason",
			config:    "version: 1\nignores:\n- code: UnknownValue",
			wantError: `:3: ignores\[0\]: reason is required`,
		},
		{
			name:      "an ignore with only a reason",
			config:    "version: 1\nignores:\n- reason: r",
			wantError: `:3: .*would ignore everything`,
		},
		{
			name:      "a misspelt code",
			config:    "version: 1\nignores:\n- {code: UnknownValu, reason: r}",
			wantError: `:3: .*did you mean "UnknownValue"`,
		},
		{
			name:      "an empty field of an ignore",
			config:    "version: 1\nignores:\n- {key: , file: a, reason: r}",
			wantError: `:3: .*key: must not be empty`,
		},
		{
			name:      "an unknown severity",
			config:    "version: 1\nseverity: {UnknownValue: fatal}",
			wantError: `:2: .*must be error, warning or off`,
		},
		{
			name:      "text for a list",
			config:    "version: 1\nexclude: apps",
			wantError: `:2: exclude: must be a list`,
		},
		{
			name:      "a repeated key",
			config:    "version: 1\nexclude: []\nexclude: []",
			wantError: `:3: exclude: duplicate key, first set on line 2`,
		},
		{
			name:      "an invalid Kubernetes version",
			config:    "version: 1\nkubeVersion: new",
			wantError: `:2: kubeVersion: invalid version`,
		},
		{
			name:      "a missing path",
			config:    "version: 1\nclusters:\n- {name: a, paths: [gone]}",
			wantError: `:3: .*"gone" does not exist`,
		},
		{
			name:      "a path outside the repository",
			config:    "version: 1\nclusters:\n- {name: a, paths: [../other]}",
			wantError: `:3: .*outside the repository`,
		},
		{
			name:      "a misspelt key in a YAML merge",
			config:    "version: 1\nclusters:\n- {<<: {nam: a}}",
			wantError: `:3: .*did you mean "name"`,
		},
		{
			name:      "two documents",
			config:    "version: 1\n---\nexclude: []",
			wantError: `line 2: only one YAML document`,
		},
		{
			name:      "a repository that is a plain folder",
			config:    "version: 1\nrepositories: [{url: 'u', path: ../other}]",
			wantError: `is not a Git checkout`,
		},
		{
			name:      "a repository that is the .git folder",
			config:    "version: 1\nrepositories: [{url: 'u', path: .git}]",
			wantError: `is not a Git checkout`,
		},
		{
			name:      "a missing repository",
			config:    "version: 1\nrepositories: [{url: 'u', path: ../nowhere}]",
			wantError: `is not a directory`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := repoFiles{".portcullis.yaml": tt.config, "../other/file": ""}
			files.expectRun(t, "validate .", cli.ExitFailure, matches(tt.wantError))
		})
	}
}

// The chart root renders one Application for each of its values files. Only the values of prod are invalid.
func TestInitDeclaresTheEnvironmentsOfARootChart(t *testing.T) {
	files := webChart().with(repoFiles{
		"root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
		"root/templates/web.yaml": argoApp{
			name: "web",
			helm: "{valueFiles: ['values-{{ .Values.env }}.yaml']}",
		}.yaml(),
		"root/templates/NOTES.txt": `{{ .Files.Get "tempo-values.yaml" }}`,
		"root/tempo-values.yaml":   "not: an environment",
		"root/values-dev.yaml":     "env: dev",
		"web/values-dev.yaml":      "replicas: 1",
		"root/values-prod.yaml":    "env: prod",
		"web/values-prod.yaml":     "replicas: many",
	})

	// Without a configuration, nothing says which values the root chart gets.
	files.expectRun(t, "validate .", cli.ExitFailure,
		doesNotMatch(": error:"),
		matches("^root/values-dev.yaml:1:1: .*values-prod.yaml.*ValuesFileUnused"),
		matches("^not checked: .*rootCharts"),
	)

	// init declares one cluster for each values file, and overwrites nothing.
	files.expectRun(t, "init", cli.ExitOK, matches("clusters: 2"))
	files.expectRun(t, "init", cli.ExitFailure, matches("already exists"))

	// Now each path selects the releases that depend on it. There are four: root and web, in dev and in prod.
	files.expectRun(t, "validate .", cli.ExitFaults,
		matches("^web/values-prod.yaml:1:1: error"),
		matches("^3 passed, 1 failed, 0 warnings, 0 skipped$"),
	)
	files.expectRun(t, "validate web/values-dev.yaml", cli.ExitOK, matches("^1 passed"))
	files.expectRun(t, "validate root/values-prod.yaml", cli.ExitFaults, matches("^1 passed, 1 failed"))
	files.expectRun(t, "validate web/templates/all.yaml", cli.ExitFaults, matches("^1 passed, 1 failed"))
	files.expectRun(t, "validate web", cli.ExitFaults, matches("^1 passed, 1 failed"))
	files.expectRun(t, "validate .portcullis.yaml", cli.ExitFaults, matches("^3 passed, 1 failed"))
}

// The chart prints the Kubernetes version. That of a cluster wins over the general one, and the flag over both.
func TestFlagsWinOverTheConfiguration(t *testing.T) {
	files := webChart().with(repoFiles{
		"a/app.yaml":       argoApp{name: "a"}.yaml(),
		"b/app.yaml":       argoApp{name: "b"}.yaml(),
		".portcullis.yaml": "version: 1\nkubeVersion: 1.30\nclusters: [{name: old, paths: [a], kubeVersion: 1.28}]",
	})

	const aRenderedFor128 = `(?s)argocd/a of old[^#]*v1\.28\.0`
	const bRenderedFor130 = `(?s)argocd/b[^#]*v1\.30\.0`
	files.expectRun(t, "render -f .", cli.ExitOK,
		matches(aRenderedFor128),
		matches(bRenderedFor130),
	)
	files.expectRun(t, "render --kube-version 1.33 -f .", cli.ExitOK,
		matches(`v1\.33\.0`),
		doesNotMatch(`v1\.(28|30)`),
	)
}

// The first YAML block of the page is a whole configuration. The root chart fails unless it gets the settings of that
// block.
func TestTheDocumentedConfigurationFitsParserAndSchema(t *testing.T) {
	_, example, _ := strings.Cut(testfile.Text(t, "../../docs/command/configure.md"), "```yaml\n")
	example, _, _ = strings.Cut(example, "```")
	files := repoFiles{
		".portcullis.yaml":           example,
		"../charts/.git/HEAD":        "ref: refs/heads/main",
		"root/Chart.yaml":            webChart()["web/Chart.yaml"],
		"root/values-staging.yaml":   "",
		"clusters/production/a.yaml": "apiVersion: v1\nkind: Namespace\nmetadata: {name: a}",
		"root/templates/NOTES.txt": `{{ if ne (print .Values.region .Release.Name .Release.Namespace) ` +
			`"northappsargocd" }}{{ fail "not applied" }}{{ end }}`,
	}

	files.expectRun(t, "validate .", cli.ExitOK, matches("0 failed"))

	// The printed JSON schema accepts the same example, and refuses mistakes in it.
	printedSchema := repoFiles{}.expectRun(t, "schema config", cli.ExitOK)
	document, err := jsonschema.UnmarshalJSON(strings.NewReader(printedSchema))
	noError(t, err)
	compiler := jsonschema.NewCompiler()
	noError(t, compiler.AddResource("config.json", document))
	validate := func(text string) error {
		content, err := values.Decode([]byte(text))
		noError(t, err)
		return compiler.MustCompile("config.json").Validate(content)
	}

	if err := validate(example); err != nil {
		t.Errorf("the schema refuses the example: %v", err)
	}
	if validate(example+"other: 1") == nil {
		t.Error("the schema accepts an unknown key")
	}
	if validate(strings.Replace(example, "UnknownValue:", "Unknown:", 1)) == nil {
		t.Error("the schema accepts an unknown code")
	}
}
