package cli_test

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// tree is a repository in memory.
type tree map[string]string

// env returns the environment of a command that runs in /repo.
func (files tree) env(out *bytes.Buffer) cli.Env {
	disk := fstest.MapFS{"repo/.git/config": {}}
	for name, text := range files {
		disk[path.Join("repo", name)] = &fstest.MapFile{Data: []byte(text)}
	}
	return cli.Env{
		Name: "portcullis", Stdout: out, Stderr: out, WorkingDir: "/repo", Lookup: func(string) (string, bool) { return "", false },
		DirFS: func(dir string) fs.FS {
			if !path.IsAbs(dir) {
				dir = path.Join("/repo", dir)
			}
			sub, _ := fs.Sub(disk, path.Join(".", dir))
			return sub
		},
		CreateFile: func(name string, content []byte) error {
			files[name] = string(content)
			return nil
		},
	}
}

// expect runs a command. Its output must match every pattern, and none that starts with "!".
func (files tree) expect(t *testing.T, args string, code int, patterns ...string) string {
	t.Helper()
	var out bytes.Buffer
	if got := cli.Run(t.Context(), files.env(&out), strings.Fields(args)); got != code {
		t.Errorf("%s exits with %d, want %d:\n%s", args, got, code, &out)
	}
	for _, pattern := range patterns {
		if bare, absent := strings.CutPrefix(pattern, "!"); regexp.MustCompile("(?m)"+bare).Match(out.Bytes()) == absent {
			t.Errorf("%s does not satisfy /%s/:\n%s", args, pattern, &out)
		}
	}
	return out.String()
}

func (files tree) with(more tree) tree {
	out := maps.Clone(files)
	maps.Copy(out, more)
	return out
}

func webChart() tree {
	return tree{
		"web/Chart.yaml":         "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"web/values.yaml":        "replicas: 1\n",
		"web/values.schema.json": `{"properties": {"replicas": {"type": "integer"}}}`,
		"web/templates/all.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: {{ .Release.Name }}}\n" +
			"data: {replicas: '{{ .Values.replicas }}', kube: '{{ .Capabilities.KubeVersion.Version }}'}\n",
	}
}

// argoApp has its Helm settings on line 10.
func argoApp(name, folder, helm string) string {
	return "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: '" + name + "', namespace: argocd}\nspec:\n  project: default\n" +
		"  destination: {name: in-cluster, namespace: apps}\n  source:\n    repoURL: https://git.example.com/fleet\n    path: " + folder + "\n    helm: " + helm + "\n"
}

func TestConfiguredIgnoresAndSeverities(t *testing.T) {
	files := webChart().with(tree{"apps/a.yaml": argoApp("a", "web", "{valuesObject: {region: north}}")})
	const ignored, unused = `\A1 passed, 0 failed, 0 warnings, 0 skipped, 1 ignored`, `(?s)^.portcullis.yaml:2:1: .*IgnoreUnused.*UnknownValue`
	for config, want := range map[string]string{
		"ignores: [{code: UnknownValue, reason: r}]":                        ignored,
		"ignores: [{file: apps, reason: r}]":                                ignored,
		"ignores: [{file: '**/a.*', key: reg*, reason: r}]":                 ignored,
		"ignores: [{resource: Application argocd/*, reason: r}]":            ignored,
		"ignores: [{resource: Application/a, key: spec.source, reason: r}]": ignored,
		"severity: {UnknownValue: off}":                                     ignored,
		"ignores: [{code: UnknownValue, file: '*.yaml', reason: r}]":        unused,
		"ignores: [{key: reg, reason: r}]":                                  unused,
		"ignores: [{resource: HelmRelease a, reason: r}]":                   unused,
		"ignores: [{cluster: prod, reason: r}]":                             unused,
		"ignores: [{code: DataLoss, reason: needs a base}]":                 "!IgnoreUnused",
		"ignores: [{code: ExternalGitalyNotUpgraded, reason: r}]":           "!IgnoreUnused",
		"exclude: [apps/**]":                                                "^0 passed, 0 failed, 0 warnings",
	} {
		files.with(tree{".portcullis.yaml": "version: 1\n" + config}).expect(t, "validate .", 0, want)
	}
	files.with(tree{"ci/strict.txt": "version: 1\nseverity: {UnknownValue: error}"}).expect(t, "validate --config ci/strict.txt .", 1, "error: .*region")
	files.with(tree{".portcullis.yaml": "version: 1\nignores: [{key: x, reason: r}]"}).expect(t, "validate apps/a.yaml", 0, "!IgnoreUnused")
}

func TestConfigurationErrorsNameTheirLine(t *testing.T) {
	for config, want := range map[string]string{
		"exclude: []":                                              `:1: "version: 1" is required`,
		"future: 1\nversion: 2":                                    `\A[^\n]*:2: version: format "2" is not supported`,
		"version: 1\nignore: []":                                   `:2: ignore: unknown key; did you mean "ignores"`,
		"version: 1\nignores:\n- code: UnknownValue":               `:3: ignores\[0\]: reason is required`,
		"version: 1\nignores:\n- reason: r":                        `:3: .*would ignore everything`,
		"version: 1\nignores:\n- {code: UnknownValu, reason: r}":   `:3: .*did you mean "UnknownValue"`,
		"version: 1\nignores:\n- {key: , file: a, reason: r}":      `:3: .*key: must not be empty`,
		"version: 1\nseverity: {UnknownValue: fatal}":              `:2: .*must be error, warning or off`,
		"version: 1\nexclude: apps":                                `:2: exclude: must be a list`,
		"version: 1\nexclude: []\nexclude: []":                     `line 3: .*already defined`,
		"version: 1\nkubeVersion: new":                             `:2: kubeVersion: invalid version`,
		"version: 1\nclusters:\n- {name: a, paths: [gone]}":        `:3: .*"gone" does not exist`,
		"version: 1\nclusters:\n- {name: a, paths: [../other]}":    `:3: .*outside the repository`,
		"version: 1\nclusters:\n- {<<: {nam: a}}":                  `:3: .*did you mean "name"`,
		"version: 1\n---\nexclude: []":                             `line 2: only one YAML document`,
		"version: 1\nrepositories: [{url: 'u', path: ../other}]":   `is not a Git checkout`,
		"version: 1\nrepositories: [{url: 'u', path: .git}]":       `is not a Git checkout`,
		"version: 1\nrepositories: [{url: 'u', path: ../nowhere}]": `is not a directory`,
	} {
		tree{".portcullis.yaml": config, "../other/file": ""}.expect(t, "validate .", 2, want)
	}
}

func TestInlineIgnores(t *testing.T) {
	files := webChart().with(tree{"a.yaml": argoApp("a", "web", "{valueFiles: [prod.yaml]}")})
	for text, want := range map[string]string{
		"region: a # portcullis:ignore UnknownValue a script reads it":               "0 warnings.*1 ignored",
		"# portcullis:ignore UnknownValue why\r\n# more\r\nregion: a\r\nzone: b\r\n": `(?s)\A[^\n]*zone.*1 warning,.*1 ignored`,
		"region: a # portcullis:ignore UnknownValue":                                 "(?s)UnknownValue.*needs a code and a reason",
		"region: a # portcullis:ignore UnknownValues why":                            `did you mean "UnknownValue"`,
		"region: 'a # portcullis:ignore UnknownValue why'":                           "!ignored",
		"replicas: 2 # portcullis:ignore UnknownValue why":                           "prod.yaml:1:13: .*IgnoreUnused",
		"replicas: x # portcullis:ignore SchemaViolation why":                        "not rendered because of an accepted error: Application argocd/a",
	} {
		files.with(tree{"web/prod.yaml": text}).expect(t, "validate --all-warnings .", 0, want)
	}
}

func TestInitDeclaresTheEnvironmentsOfARootChart(t *testing.T) {
	files := webChart().with(tree{
		"root/Chart.yaml":          "apiVersion: v2\nname: root\nversion: 1.0.0\n",
		"root/templates/web.yaml":  argoApp("web", "web", "{valueFiles: ['values-{{ .Values.env }}.yaml']}"),
		"root/templates/NOTES.txt": `{{ .Files.Get "tempo-values.yaml" }}`, "root/tempo-values.yaml": "not: an environment",
		"root/values-dev.yaml": "env: dev", "web/values-dev.yaml": "replicas: 1",
		"root/values-prod.yaml": "env: prod", "web/values-prod.yaml": "replicas: many",
	})
	files.expect(t, "validate .", 2, "!: error:", "^root/values-dev.yaml:1:1: .*values-prod.yaml.*ValuesFileUnused", "^not checked: .*rootCharts")
	files.expect(t, "init", 0, "clusters: 2")
	files.expect(t, "init", 2, "already exists")
	files.expect(t, "validate .", 1, "^web/values-prod.yaml:1:1: error", "^3 passed, 1 failed, 0 warnings, 0 skipped$")
	files.expect(t, "validate web/values-dev.yaml", 0, "^1 passed")
	files.expect(t, "validate root/values-prod.yaml", 1, "^1 passed, 1 failed")
	files.expect(t, "validate web/templates/all.yaml", 1, "^1 passed, 1 failed")
	files.expect(t, "validate web", 1, "^1 passed, 1 failed")
	files.expect(t, "validate .portcullis.yaml", 1, "^3 passed, 1 failed")
}

func TestFlagsWinOverTheConfiguration(t *testing.T) {
	files := webChart().with(tree{
		"a/app.yaml": argoApp("a", "web", "{}"), "b/app.yaml": argoApp("b", "web", "{}"),
		".portcullis.yaml": "version: 1\nkubeVersion: 1.30\nclusters: [{name: old, paths: [a], kubeVersion: 1.28}]",
	})
	files.expect(t, "render -f .", 0, `(?s)argocd/a of old[^#]*v1\.28\.0`, `(?s)argocd/b[^#]*v1\.30\.0`)
	files.expect(t, "render --kube-version 1.33 -f .", 0, `v1\.33\.0`, `!v1\.(28|30)`)
}

func TestANamedPatchSelectsWhatItChanges(t *testing.T) {
	files := webChart().with(tree{
		"base/a.yaml": argoApp("a", "web", "{valuesObject: {replicas: patched}}"), "base/b.yaml": argoApp("b", "web", "{valuesObject: {replicas: many}}"),
		"base/kustomization.yaml": "resources: [a.yaml, b.yaml]",
		"prod/kustomization.yaml": "resources: [../base]\npatches: [{path: scale.yaml, target: {name: a}}]",
		"prod/scale.yaml":         "- {op: replace, path: /spec/source/helm/valuesObject/replicas, value: 3}",
	})
	files.expect(t, "validate prod/scale.yaml", 0, "^1 passed")
	files.expect(t, "validate base/a.yaml", 0, "^1 passed")
	files.expect(t, "validate base/b.yaml", 1, "^0 passed, 1 failed")
	files.expect(t, "validate prod/kustomization.yaml", 1, "^1 passed, 1 failed")
}

func TestOneWrittenKeyGivesOneFinding(t *testing.T) {
	const shared = "{valueFiles: [/shared.txt]}"
	files := webChart().with(tree{
		"db/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n", "db/values.yaml": "size: 1", "db/templates/NOTES.txt": "{{ .Values.size }}",
		"apps.yaml":  argoApp("a", "web", shared) + "---\n" + argoApp("b", "web", shared) + "---\n" + argoApp("c", "db", shared),
		"shared.txt": "replicas: 2\nsize: 2\nregion: north\n",
	})
	files.expect(t, "validate --all-warnings .", 0, `^shared.txt:3:1: .*also in Application argocd/b, Application argocd/c`, "^3 passed, 0 failed, 1 warning,")
	files["shared.txt"] = "replicas: many"
	files.expect(t, "validate .", 1, `\A.*also in Application argocd/b\).*\n1 passed, 2 failed`)
	files.expect(t, "validate -o json .", 1, `(?s)SchemaViolation.*"name": "b".*SchemaViolation`)
}

func TestShardsReportEveryReleaseOnce(t *testing.T) {
	files := webChart()
	for i := range 12 {
		name := "app" + strconv.Itoa(i)
		if files["envs/"+name+"/app.yaml"] = argoApp(name, "web", "{}"); i < 4 {
			files["envs/"+name+"/kustomization.yaml"] = "resources: [app.yaml]"
		}
	}
	cases := func(flags string) []string {
		return regexp.MustCompile(`<testcase .*`).FindAllString(files.expect(t, "validate -o junit . "+flags, 0, "<testcase"), -1)
	}
	whole, parts := cases(""), slices.Concat(cases("--shard 1/3"), cases("--shard 2/3"), cases("--shard 3/3"))
	slices.Sort(whole)
	if slices.Sort(parts); len(whole) != 12 || !slices.Equal(whole, parts) {
		t.Errorf("whole %q, parts %q", whole, parts)
	}
	files.expect(t, "validate --shard 0/3 .", 2, "1 <= I <= N")
}

func TestExplain(t *testing.T) {
	tree{}.expect(t, "explain schemaviolation", 0, "values.schema.json", "^Fix:$")
	tree{}.expect(t, "explain", 0, "^NotBuilt +A part")
	tree{}.expect(t, "explain NotBuild", 2, `did you mean "NotBuilt"`)
}

func TestANamedFileBringsInNothingUnrelated(t *testing.T) {
	const release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web}\nspec:\n  interval: 5m\n" +
		"  chart: {spec: {chart: web, sourceRef: {kind: GitRepository, name: fleet}}}\n  valuesFrom: [{kind: ConfigMap, name: web}]\n"
	const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata:\n  values.yaml: |\n    replicas: "
	files := webChart().with(tree{
		"prod.yaml": release + "---\n" + settings + "2", "staging/release.yaml": release, "staging/settings.yaml": settings + "many",
		"source.yaml": "apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: fleet}\nspec: {interval: 1m, url: 'https://git.example.com/fleet'}",
		"set.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: set}\nspec:\n" +
			"  generators: [{git: {repoURL: 'https://git.example.com/fleet', revision: HEAD, files: [{path: '**/team.json'}]}}]\n" +
			"  template: {metadata: {name: t}, spec: {project: default, destination: {name: in-cluster}, " +
			"source: {repoURL: 'https://git.example.com/fleet', path: web, helm: {values: 'replicas: {{size}}'}}}}",
		"a/team.json": `{"size": "large"}`, "renovate.json": "{}",
	})
	files.expect(t, "validate prod.yaml", 0, "^2 passed, 0 failed")
	files.expect(t, "validate renovate.json", 0, "^0 passed, 0 failed")
	files.expect(t, "validate staging/settings.yaml", 1, "^staging/settings.yaml:6:", "!set.yaml")
	files.expect(t, "validate a/team.json", 1, "^set.yaml:.*replicas", "!staging")
	webChart().expect(t, "validate .", 0, `charts that no known release installs: 1 \(web\)`)
}

func TestTheDocumentedConfigurationFitsParserAndSchema(t *testing.T) {
	_, example, _ := strings.Cut(testfile.Text(t, "../../docs/command/configure.md"), "```yaml\n")
	example, _, _ = strings.Cut(example, "```")
	tree{
		".portcullis.yaml": example, "../charts/.git/HEAD": "ref: refs/heads/main", "root/Chart.yaml": webChart()["web/Chart.yaml"],
		"root/values-staging.yaml": "", "clusters/production/a.yaml": "apiVersion: v1\nkind: Namespace\nmetadata: {name: a}",
		"root/templates/NOTES.txt": `{{ if ne (print .Values.region .Release.Name .Release.Namespace) "northappsargocd" }}{{ fail "not applied" }}{{ end }}`,
	}.expect(t, "validate .", 0, "0 failed")
	document, err := jsonschema.UnmarshalJSON(strings.NewReader(tree{}.expect(t, "schema config", 0)))
	compiler := jsonschema.NewCompiler()
	if err := errors.Join(err, compiler.AddResource("config.json", document)); err != nil {
		t.Fatal(err)
	}
	for text, valid := range map[string]bool{example: true, example + "other: 1": false, strings.Replace(example, "UnknownValue:", "Unknown:", 1): false} {
		content, _ := values.Decode([]byte(text))
		if err := compiler.MustCompile("config.json").Validate(content); (err == nil) != valid {
			t.Errorf("the schema says %v to:\n%s", err, text)
		}
	}
}
