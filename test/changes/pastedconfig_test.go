package changes_test

import (
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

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

// The paths in a configuration file start at its folder.
func TestThePrintedConfigurationFitsAFileInASubfolder(t *testing.T) {
	t.Parallel()
	const nestedFile = "root/" + configFile
	files := rootChart().With(Files{"root/values-prod.yaml": "wiki: {enabled: false}", nestedFile: "version: 1\n"})
	output, _ := runWithoutBase(t, files, "validate", "root")
	NewWithT(t).Expect(output).To(ContainSubstring("add this to " + nestedFile))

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

// configAdvice matches one instruction. The text to copy is a key with its list, or an item.
var configAdvice = regexp.MustCompile(`add this (?:item to "(?P<list>\w+)" of|to) (?:cluster "(?P<cluster>\w+)" in )?` +
	`\S*\.portcullis\.yaml[^:,]*(?:, below a first line "(?P<first>[^"]+)")?: ` +
	`(?P<copy>(?P<key>\w+): \[[^;]*\]|"[^"]*"|\{[^;]*?\})(?:[;.,] | \(| \[)`)

// pasteAdvice edits the text of a configuration file as the first finding with such advice says. It follows only
// the instructions for the given keys. The lists that get an item must be in block style.
func pasteAdvice(t *testing.T, config, output string, keys ...string) string {
	t.Helper()
	wanted := regexp.MustCompile(`^(` + strings.Join(keys, "|") + `)$`)

	for line := range strings.Lines(output) {
		pasted := config
		for _, match := range configAdvice.FindAllStringSubmatch(line, -1) {
			part := func(name string) string { return match[configAdvice.SubexpIndex(name)] }
			if wanted.MatchString(part("list") + part("key")) {
				pasted = pasteInstruction(pasted, part)
			}
		}

		if pasted != config {
			t.Logf("configuration after pasting:\n%s", pasted)
			return pasted
		}
	}

	t.Fatalf("the output has no advice for %q:\n%s", keys, output)
	return ""
}

// pasteInstruction follows one match of configAdvice. The function part returns a named group of the match.
func pasteInstruction(config string, part func(name string) string) string {
	insertBelow := func(line, text string) string {
		return strings.Replace(config, line+"\n", line+"\n"+text+"\n", 1)
	}

	switch {
	case part("list") == "rootCharts":
		return insertBelow("rootCharts:", "      - "+part("copy"))
	case part("list") != "":
		return insertBelow(part("list")+":", "  - "+part("copy"))
	case part("cluster") != "":
		return insertBelow("- name: "+part("cluster"), "    "+part("copy"))
	case part("first") != "":
		return part("first") + "\n" + config + part("copy") + "\n"
	default:
		return config + part("copy") + "\n"
	}
}
