//go:build bridge

package cli_test

import (
	"cmp"
	"io/fs"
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

// webhookOnly starts the comment of an entry whose input the CLI cannot check.
const webhookOnly = "<!-- only the webhook reports it"

// gitConfig makes a folder a checkout of the repository that the examples name.
const gitConfig = "[remote \"origin\"]\n\turl = https://git.example.com/fleet.git\n"

var (
	fencedBlock = regexp.MustCompile("(?ms)^```(\\w+)\n(.*?)^```$")
	fileHeader  = regexp.MustCompile(`^ ?# (\S+?)(, with:)?$`)
)

// TestCodeEntries runs the input of each entry in docs/reference/codes, and compares the output that the entry shows.
// With -update, it writes that output into the page.
func TestCodeEntries(t *testing.T) {
	shelf := t.TempDir()
	for _, chart := range charts.All() {
		noError(t, chart.WriteArchives(shelf, chart.Versions()...))
	}
	noError(t, charts.GitLab().WriteArchives(shelf, charts.Published()...))
	for code, text := range codeEntries(t) {
		t.Run(code, func(t *testing.T) {
			if !strings.Contains(text, "\n```text\n") || !strings.Contains(text, "\nFix: ") {
				t.Fatal(`the entry needs a text block for the output, and a paragraph that starts with "Fix: "`)
			}
			if !strings.Contains(text, webhookOnly) {
				expectShown(t, code, runEntry(t, code, text, shelf))
			}
		})
	}
}

// A stand-in refuses values that GitLab's chart accepts, so only the published charts show that an example is true.
func TestCodeEntriesOnThePublishedCharts(t *testing.T) {
	published := os.Getenv("PUBLISHED_CHARTS")
	if published == "" {
		t.Skip("PUBLISHED_CHARTS is not set")
	}
	for code, text := range codeEntries(t) {
		if strings.Contains(text, "# examples/gitlab.yaml") && !strings.Contains(text, webhookOnly) {
			t.Run(code, func(t *testing.T) {
				_, shown := outputBlock(text)
				got := runEntry(t, code, text, published)

				// The lines below the heading name the versions, templates and objects of the chart.
				if headingOf(got) != headingOf(shown) {
					t.Errorf("the entry shows\n%s\nand the published chart gives\n%s", shown, got)
				}
			})
		}
	}
}

// A run without a base cannot tell whether the next merge request needs such an ignore.
func TestAnIgnoreOfAFindingAboutAChangeIsNeverUnused(t *testing.T) {
	files := webChart().with(tree{"apps/a.yaml": argoApp("a", "web", "{}")})
	for code, text := range codeEntries(t) {
		if strings.Contains(text, "```diff\n") {
			t.Run(code, func(t *testing.T) {
				files.with(tree{".portcullis.yaml": "version: 1\nignores: [{code: " + code + ", reason: r}]"}).expect(t, "validate .", 0, "!IgnoreUnused")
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

// runEntry validates the input of an entry, and returns the first finding of its code.
func runEntry(t *testing.T, code, text, shelf string) string {
	t.Helper()
	if strings.Contains(text, "<!-- needs the published chart") {
		if shelf = os.Getenv("PUBLISHED_CHARTS"); shelf == "" {
			t.Skip("PUBLISHED_CHARTS is not set")
		}
	}
	dir := t.TempDir()
	flags, _ := outputBlock(text)
	args := append([]string{"validate", "--charts", shelf}, flags...)
	files := 0
	for _, revision := range []string{"old", "new"} {
		noError(t, os.MkdirAll(filepath.Join(dir, revision, ".git"), 0o700))
		noError(t, os.WriteFile(filepath.Join(dir, revision, ".git", "config"), []byte(gitConfig), 0o600))
		if strings.Contains(text, "# "+exampleRepository) {
			noError(t, os.CopyFS(filepath.Join(dir, revision), os.DirFS("../../"+exampleRepository)))
		}
	}
	if strings.Contains(text, "```diff\n") {
		args = append(args, "--base", "../old")
	}
	for _, block := range fencedBlock.FindAllStringSubmatch(text, -1) {
		switch language, content := block[1], block[2]; language {
		case "yaml":
			files++
			writeEntryFile(t, filepath.Join(dir, "old"), content)
			writeEntryFile(t, filepath.Join(dir, "new"), content)
		case "diff":
			files++
			writeEntryFile(t, filepath.Join(dir, "old"), sideOfDiff(content, "+"))
			writeEntryFile(t, filepath.Join(dir, "new"), sideOfDiff(content, "-"))
		}
	}
	if files == 0 {
		t.Fatal("the entry needs an input")
	}

	return firstFinding(t, runFromFolder(t, filepath.Join(dir, "new"), append(args, ".")), code)
}

// runFromFolder runs the CLI in a working directory, on a terminal without colours.
func runFromFolder(t *testing.T, dir string, args []string) answer {
	t.Helper()
	var stdout, stderr strings.Builder
	code := cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &stdout, Stderr: &stderr, WorkingDir: dir, StdoutTerminal: true,
		DirFS: func(path string) fs.FS {
			if !filepath.IsAbs(path) {
				path = filepath.Join(dir, path)
			}
			return os.DirFS(path)
		},
		Lookup: func(name string) (string, bool) {
			if name == "NO_COLOR" {
				return "1", true
			}
			return "", false
		},
	}, args)
	return answer{stdout.String(), stderr.String(), code}
}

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

// writeEntryFile writes the file that the first line of a block names. After ", with:" the block is a merge patch for that file of
// this repository.
func writeEntryFile(t *testing.T, dir, block string) {
	t.Helper()
	first, content, _ := strings.Cut(block, "\n")
	header := fileHeader.FindStringSubmatch(first)
	if header == nil {
		t.Fatalf(`the block starts with %q, not with "# NAME" or "# examples/NAME, with:"`, first)
	}
	if header[2] != "" {
		merged, err := yaml.JSONToYAML(patchedFile(t, header[1], cmp.Or(content, "{}")))
		noError(t, err)
		content = string(merged)
	}
	name := filepath.Join(dir, strings.TrimPrefix(strings.TrimPrefix(header[1], exampleRepository), "examples/"))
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

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
