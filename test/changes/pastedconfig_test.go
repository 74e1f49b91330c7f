package changes_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

const configFile = ".portcullis.yaml"

// The first run advises configuration. Once it is pasted, the second run finds the renamed claim.
func TestThePrintedConfigurationRevealsALossBelowARootChart(t *testing.T) {
	for name, repository := range undeclaredRoots() {
		for state, config := range configsToPasteInto() {
			if repository[configFile] != "" && config != "" {
				continue // The repository has its own file.
			}

			t.Run(name+"/"+state, func(t *testing.T) {
				t.Parallel()
				g := NewWithT(t)
				files := otherCluster().With(Files{configFile: config}).With(repository).With(wikiChart())
				files["charts/wiki/values.yaml"] = "claim: " + Changed("pages", "files")

				output, exitCode := Validate(t, files)
				g.Expect(exitCode).To(Equal(cli.ExitFailure), output)

				pasted := pasteAdvice(t, files[configFile], output, "rootCharts", "clusters")
				files[configFile] = strings.ReplaceAll(pasted, "VALUES_FILE", "settings/prod.yaml")

				Case{Files: files, WantExitCode: 1, WantFindings: []string{"error DataLoss"}}.Check(t)
			})
		}
	}
}

func TestThePrintedExcludeSkipsARootChart(t *testing.T) {
	for state, config := range configsToPasteInto() {
		t.Run(state, func(t *testing.T) {
			t.Parallel()
			files := otherCluster().With(rootChart()).With(Files{configFile: config})
			output, _ := runWithoutBase(t, files, "validate", ".")

			files[configFile] = pasteAdvice(t, config, output, "exclude")
			output, exitCode := runWithoutBase(t, files, "validate", ".")

			Case{WantExitCode: cli.ExitOK}.CheckResult(t, output, exitCode)
		})
	}
}

// Both charts are advised the same list, and the same cluster.
func TestTheAdviceForTwoRootChartsFitsInOneFile(t *testing.T) {
	charts := Files{}
	for _, name := range []string{"one", "two"} {
		charts[name+"/Chart.yaml"] = "{apiVersion: v2, name: " + name + ", version: 1.0.0}"
		charts[name+"/values.yaml"] = "stage: ''"
		charts[name+"/values-prod.yaml"] = "stage: prod"
		charts[name+"/templates/all.yaml"] = `# {{ required "set stage" .Values.stage }}` + "\n" +
			Application{Name: name, Path: "empty/" + name}.YAML()
		charts["empty/"+name+"/all.yaml"] = ConfigMap{Name: name}.YAML()
	}

	for state, config := range configsToPasteInto() {
		for name, lists := range map[string][]string{"declare": {"rootCharts", "clusters"}, "skip": {"exclude"}} {
			t.Run(state+"/"+name, func(t *testing.T) {
				t.Parallel()
				files := otherCluster().With(charts).With(Files{configFile: config})
				output, _ := runWithoutBase(t, files, "validate", ".")

				files[configFile] = pasteAdvice(t, config, output, lists...)
				output, exitCode := runWithoutBase(t, files, "validate", ".")

				Case{WantExitCode: cli.ExitOK}.CheckResult(t, output, exitCode)
			})
		}
	}
}

// The paths in a configuration file start at its folder.
func TestThePrintedConfigurationFitsAFileInASubfolder(t *testing.T) {
	t.Parallel()
	const nestedFile = "root/" + configFile
	files := rootChart().With(Files{"root/values-prod.yaml": "wiki: {enabled: false}", nestedFile: "version: 1\n"})
	output, _ := runWithoutBase(t, files, "validate", "root")
	NewWithT(t).Expect(output).To(ContainSubstring(`"clusters" in ` + nestedFile))

	files[nestedFile] = pasteAdvice(t, files[nestedFile], output, "clusters")
	output, exitCode := runWithoutBase(t, files, "validate", "root")

	Case{WantExitCode: cli.ExitOK}.CheckResult(t, output, exitCode)
}

// The keys of a file do not show which chart it is for.
func TestValuesOutsideARootChartAreNotOffered(t *testing.T) {
	t.Parallel()
	files := rootChart().With(Files{"other/prod.yaml": "wiki: {enabled: true}"})

	output, exitCode := runWithoutBase(t, files, "validate", ".")

	Case{
		WantExitCode: cli.ExitFailure,
		WantFindings: []string{"warning RenderFailed"},
		WantOutput:   `{path: "root", valuesFiles: [VALUES_FILE]}`,
		WantNoMatch:  `other/prod\.yaml`,
	}.CheckResult(t, output, exitCode)
}

// configsToPasteInto returns configuration files for a repository with otherCluster. The empty text is no file.
func configsToPasteInto() map[string]string {
	withRootChart := func(cluster string) string {
		return "version: 1\nclusters:\n  - name: " + cluster + "\n    rootCharts:\n      - {path: tools}\n"
	}

	return map[string]string{
		"no file":                         "",
		"only a comment":                  "# Nothing is configured yet.\n",
		"other keys":                      "version: 1\nseverity: {DataLoss: error}\n",
		"keys without a value":            "version: 1\nclusters:\nexclude:\n",
		"one line":                        "{version: 1, clusters: [{name: north, rootCharts: [{path: tools}]}]}\n",
		"the keys":                        withRootChart("north") + "exclude:\n  - docs\n",
		"the cluster prod with a chart":   withRootChart("prod"),
		"the cluster default":             withRootChart("default"),
		"the cluster prod without charts": "version: 1\nclusters:\n  - name: prod\n    paths: [extras]\n",
	}
}

// otherCluster returns the folders that configsToPasteInto names.
func otherCluster() Files {
	return Files{
		"tools/Chart.yaml":         "{apiVersion: v2, name: tools, version: 1.0.0}",
		"tools/templates/all.yaml": ConfigMap{Name: "tools", Namespace: "default"}.YAML(),
		"extras/all.yaml":          ConfigMap{Name: "extras", Namespace: "default"}.YAML(),
	}
}

// configAdvice matches one instruction. An instruction without a list continues the one before it.
var configAdvice = regexp.MustCompile(`add this item (?:too|to the list "(?P<list>\w+)" ` +
	`(?:of cluster "(?P<cluster>\w+)" )?in \S*\.portcullis\.yaml[^(]*\((?P<hints>[^)]*)\)): ` +
	`(?P<item>"[^"]*"|\{[^;]*?\})(?:[;.,] | \(| \[)`)

// pasteAdvice edits a configuration file as all findings say. It follows only the instructions for the given lists,
// and each of them once.
func pasteAdvice(t *testing.T, config, output string, lists ...string) string {
	t.Helper()
	g := NewWithT(t)

	file := map[string]any{}
	g.Expect(yaml.Unmarshal([]byte(config), &file)).To(Succeed())
	if file == nil {
		file = map[string]any{}
	}

	var list, cluster, hints string
	followed := map[string]bool{}
	for _, match := range configAdvice.FindAllStringSubmatch(output, -1) {
		part := func(name string) string { return match[configAdvice.SubexpIndex(name)] }
		if part("list") != "" {
			list, cluster, hints = part("list"), part("cluster"), part("hints")
		}
		if !slices.Contains(lists, list) || followed[cluster+part("item")] {
			continue
		}
		followed[cluster+part("item")] = true

		var item any
		g.Expect(yaml.Unmarshal([]byte(part("item")), &item)).To(Succeed())
		if strings.Contains(hints, `"version: 1"`) {
			file["version"] = 1
		}

		added, _ := item.(map[string]any)
		namesake := clusterNamed(file, added["name"])
		switch {
		case cluster != "":
			appendToList(clusterNamed(file, cluster), list, item)
		case namesake != nil && strings.Contains(hints, "merge items of the same name"):
			appendToList(namesake, "rootCharts", listAt(added, "rootCharts")...)
		default:
			appendToList(file, list, item)
		}
	}
	g.Expect(followed).NotTo(BeEmpty(), "the output has no advice for %q:\n%s", lists, output)

	pasted, err := yaml.Marshal(file)
	g.Expect(err).NotTo(HaveOccurred())
	t.Logf("configuration after pasting:\n%s", pasted)

	return string(pasted)
}

// clusterNamed returns an item of the list "clusters", or nil.
func clusterNamed(file map[string]any, name any) map[string]any {
	for _, item := range listAt(file, "clusters") {
		if cluster, _ := item.(map[string]any); cluster["name"] == name {
			return cluster
		}
	}
	return nil
}

func appendToList(parent map[string]any, key string, items ...any) {
	parent[key] = append(listAt(parent, key), items...)
}

func listAt(parent map[string]any, key string) []any {
	list, _ := parent[key].([]any)
	return list
}
