//go:build bridge

package cli_test

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// exampleRepository is the folder that an entry starts from if it names a file in it.
const exampleRepository = "examples/shop/"

// webhookOnlyMarker starts the comment of an entry whose input the CLI cannot check.
const webhookOnlyMarker = "<!-- only the webhook reports it"

// fixNeedsStandInMarker starts the comment of an entry whose fix cannot be followed on the published charts.
const fixNeedsStandInMarker = "<!-- the fix is followed only on the stand-ins"

// gitLabPatchHeader is the first line of a block that is merged into the example of a GitLabCore.
const gitLabPatchHeader = "# examples/gitlab.yaml, with:"

// gitConfig makes a folder a checkout of the repository that the examples name.
const gitConfig = "[remote \"origin\"]\n\turl = https://git.example.com/fleet.git\n"

var (
	// fencedBlock captures the language and the content of a Markdown code block.
	fencedBlock = regexp.MustCompile("(?ms)^```(\\w+)\n(.*?)^```$")
	// fileHeader captures the name in "# NAME" or "# NAME, with:".
	fileHeader = regexp.MustCompile(`^# (\S+?)(, with:)?$`)
)

// TestCodeEntries runs the input of each entry in docs/reference/codes, compares the output that the entry shows,
// and follows its fix. With -update, it writes that output into the page.
// An entry is a section "### CODE" with blocks for its input files, a text block for the output, and then the fix.
func TestCodeEntries(t *testing.T) {
	chartsDir := t.TempDir()
	for _, chart := range charts.All() {
		noError(t, chart.WriteArchives(chartsDir, chart.Versions()...))
	}

	noError(t, charts.GitLab().WriteArchives(chartsDir, charts.Published()...))
	baseline := baselineFindings(t, chartsDir)
	for code, text := range codeEntries(t) {
		t.Run(code, func(t *testing.T) {
			if !textBlock.MatchString(text) {
				t.Fatal("the entry needs a text block for the output")
			}
			_, fix := splitAtOutput(text)
			if !fencedBlock.MatchString(fix) && !strings.Contains(fix, fixIsNoEditMarker) {
				t.Fatalf(
					"below its output, the entry needs a diff or sh block, or a sentence that starts with %q",
					fixIsNoEditMarker,
				)
			}
			if strings.Contains(text, webhookOnlyMarker) {
				return // TestWebhookCodeEntries runs it.
			}

			example := readExample(t, text, chartsDir)
			printed := firstFinding(t, example.validate(t), code)

			expectEntryShows(t, code, printed)
			followFix(t, code, text, example, baseline)
		})
	}
}

// A stand-in refuses values that GitLab's chart accepts, so only the published charts show that an example is true.
func TestCodeEntriesOnThePublishedCharts(t *testing.T) {
	published := os.Getenv("PUBLISHED_CHARTS")
	if published == "" {
		t.Skip("PUBLISHED_CHARTS is not set")
	}

	baseline := baselineFindings(t, published)
	for code, text := range codeEntries(t) {
		if strings.Contains(text, gitLabPatchHeader) && !strings.Contains(text, webhookOnlyMarker) {
			t.Run(code, func(t *testing.T) {
				_, shown := outputBlock(text)
				example := readExample(t, text, published)
				got := firstFinding(t, example.validate(t), code)

				// The lines below the heading name the versions, templates and objects of the chart.
				if headingOf(got) != headingOf(shown) {
					t.Errorf("the entry shows\n%s\nand the published chart gives\n%s", shown, got)
				}
				if !strings.Contains(text, fixNeedsStandInMarker) {
					followFix(t, code, text, example, baseline)
				}
			})
		}
	}
}

// A run without a base cannot tell whether the next merge request needs such an ignore.
func TestAnIgnoreOfAFindingAboutAChangeIsNeverUnused(t *testing.T) {
	files := webChart().with(repoFiles{"apps/a.yaml": argoApp{name: "a"}.yaml()})
	for code, text := range codeEntries(t) {
		if showsAChange(text) {
			t.Run(code, func(t *testing.T) {
				config := "version: 1\nignores: [{code: " + code + ", reason: r}]"
				files.with(repoFiles{".portcullis.yaml": config}).
					expectRun(t, "validate .", cli.ExitOK, doesNotMatch("IgnoreUnused"))
			})
		}
	}
}

// codeEntries returns the text of each code's entry.
func codeEntries(t *testing.T) map[string]string {
	t.Helper()

	entries := map[string]string{}
	files, err := filepath.Glob(docs + "/reference/codes/*.md")
	noError(t, err)
	for _, file := range files {
		for _, entry := range strings.Split(testfile.Text(t, file), "\n### ")[1:] {
			code, text, _ := strings.Cut(entry, "\n")
			entries[code] = text
		}
	}

	return entries
}

// oldSideOf returns the text before a diff.
func oldSideOf(diff string) string { return sideOfDiff(diff, "+") }

// newSideOf returns the text after a diff.
func newSideOf(diff string) string { return sideOfDiff(diff, "-") }

// sideOfDiff returns a file of one revision: the block without the lines of the other.
func sideOfDiff(block, other string) string {
	var file strings.Builder
	for line := range strings.Lines(block) {
		if line != "\n" && !strings.HasPrefix(line, other) {
			file.WriteString(line[1:])
		}
	}

	return file.String()
}

// parseFileHeader returns the file that the first line of a block names. After ", with:" the block is a merge patch for
// that file of this repository.
func parseFileHeader(t *testing.T, header string) (name string, isPatch bool) {
	t.Helper()

	match := fileHeader.FindStringSubmatch(header)
	if match == nil {
		t.Fatalf(`the block starts with %q, not with "# NAME" or "# examples/NAME, with:"`, header)
	}

	return match[1], match[2] != ""
}

// writeEntryFile writes the file of a block, unless it is empty.
func writeEntryFile(t *testing.T, dir, header, content string) {
	t.Helper()

	source, isPatch := parseFileHeader(t, header)
	if isPatch {
		merged, err := yaml.JSONToYAML(patchedFile(t, source, cmp.Or(content, "{}")))
		noError(t, err)
		content = string(merged)
	}

	name := filepath.Join(dir, strings.TrimPrefix(strings.TrimPrefix(source, exampleRepository), "examples/"))
	if content != "" {
		noError(t, os.MkdirAll(filepath.Dir(name), 0o700))
		noError(t, os.WriteFile(name, []byte(content), 0o600))
	}
}

// patchedFile returns a YAML file of this repository as JSON, after merge patches.
func patchedFile(t *testing.T, name string, patches ...string) []byte {
	t.Helper()

	merged, err := yaml.YAMLToJSON([]byte(testfile.Text(t, "../../"+name)))
	noError(t, err)
	for _, text := range patches {
		patch, err := yaml.YAMLToJSON([]byte(text))
		noError(t, err)
		merged, err = jsonpatch.MergePatch(merged, patch)
		noError(t, err)
	}

	return merged
}
