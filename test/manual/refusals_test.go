package manual_test

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const (
	// publishedVersion is the chart that the demo says gives the same refusals.
	publishedVersion   = "10.3.0"
	atPublishedVersion = "spec: {version: {version: " + publishedVersion + "}}"
	exampleInstance    = "examples/gitlab.yaml"
	demoInstance       = "scripts/demo/gitlab.yaml"
	demoOrbit          = "scripts/demo/orbit.yaml"
)

var (
	indentedBreak = regexp.MustCompile(`\n +`)

	refusedLine = regexp.MustCompile(`(?m)^ *refused (\w+) (.*)$`)
	editLine    = regexp.MustCompile(`(?m)^ *edit '(.*)' '(.*)'$`)
	// otherRefusal matches the demo's refusals that are not about its GitLabCore. Orbit and the Helm values have
	// their own tests, and the example repositories have their own charts.
	otherRefusal = regexp.MustCompile(`-f orbit\.yaml$|^portcullis (?:helm |validate (?:apps clusters|--base main \.)$)`)
)

// refusedEdit is a replacement in the text of the demo's GitLabCore, with the code that refuses it.
type refusedEdit struct{ from, to, code string }

// result is a finding in the JSON output of the CLI, without its wording.
type result struct {
	Severity string `json:"severity"`
	Code     string `json:"code"`
	Field    string `json:"field"`
}

// TestTheShownRefusalsHoldOnThePublishedChart repeats each refusal of the demo with the command: on the stand-in, and
// on the published chart in the folder PUBLISHED_CHARTS. Both must give one error, with the same code at the same field.
func TestTheShownRefusalsHoldOnThePublishedChart(t *testing.T) {
	command := program.Command(t)
	standIns := t.TempDir()
	must(t, charts.GitLab().Marked().WriteArchives(standIns, charts.Published()...))
	t.Run("Helm values", func(t *testing.T) { followHelmRefusal(t, command, cmp.Or(os.Getenv("PUBLISHED_CHARTS"), standIns)) })

	for _, edit := range refusedEdits(t) {
		t.Run(edit.code, func(t *testing.T) {
			output, field := edit.validate(t, command, standIns)
			if !strings.Contains(output, "stand-in") {
				t.Errorf("the answer does not say that it comes from a stand-in:\n%s", output)
			}

			published := os.Getenv("PUBLISHED_CHARTS")
			if published == "" {
				t.Skip("PUBLISHED_CHARTS is not set")
			}

			output, publishedField := edit.validate(t, command, published)
			if publishedField != field || strings.Contains(output, "stand-in") {
				t.Errorf("the stand-in refuses %s, and the published chart says:\n%s", field, output)
			}
		})
	}
}

// refusedEdits pairs each refusal of gitlab.yaml in the demo with the edit before it.
func refusedEdits(t *testing.T) []refusedEdit {
	t.Helper()
	var edits []refusedEdit
	var last refusedEdit
	for line := range strings.Lines(read(t, "scripts/demo.sh")) {
		if edit := editLine.FindStringSubmatch(line); edit != nil {
			last = refusedEdit{from: edit[1], to: edit[2]}
		}

		refusal := refusedLine.FindStringSubmatch(line)
		if refusal == nil || otherRefusal.MatchString(refusal[2]) {
			continue
		}
		if !strings.HasSuffix(refusal[2], " gitlab.yaml") {
			t.Fatalf("this test cannot repeat %q on the published chart", refusal[2])
		}

		last.code = refusal[1]
		if !slices.Contains(edits, last) {
			edits = append(edits, last)
		}
	}

	if len(edits) < 4 {
		t.Fatalf("found only these refusals: %v", edits)
	}
	return edits
}

// followHelmRefusal runs the example of the page about Helm on the edit that it describes, which the offline demo shows too.
func followHelmRefusal(t *testing.T, command, folder string) {
	t.Helper()
	shown := steps(t, "docs/command/helm.md", "shellsession")[0]
	archive := filepath.Join(folder, "gitlab-"+publishedVersion+".tgz")
	s := newSession(t)
	s.follow(t, []step{{command: `example=$PWD/examples/helm/values.yaml && cd '` + t.TempDir() + `' && cp "$example" . &&
		git init -q && git add . && git commit -qm deploy && sed s/gitlab-rails-secret/gitlab-keys/ "$example" >values.yaml`}})
	output, code := s.run(t, strings.NewReplacer("portcullis", "NO_COLOR=1 '"+command+"'", "gitlab/gitlab", "'"+archive+"'").Replace(shown.command))
	want := shown.want + "\n"
	if strings.Contains(output, "is a stand-in") { // Its summary has a note.
		want, _, _ = strings.Cut(want, "\n\n")
	}
	if code != 1 || !strings.HasPrefix(output, want) {
		t.Errorf("exit code %d; output:\n%s\nthe page shows:\n%s", code, output, shown.want)
	}
}

// validate checks that the CLI refuses the edit with one error, and returns the output and the field of that error.
func (e refusedEdit) validate(t *testing.T, command, chartFolder string) (output, field string) {
	t.Helper()
	instance := read(t, demoInstance)
	running := patched(t, []byte(instance), atPublishedVersion)
	edited := []byte(strings.Replace(instance, e.from, e.to, 1))
	if !strings.HasPrefix(e.to, "version:") {
		edited = patched(t, edited, atPublishedVersion)
	}

	output, exitCode := validateJSON(t, command, chartFolder, writeRevisions(t, running, edited), "--base", "old", "new")
	found := slices.DeleteFunc(parseResults(t, output), func(r result) bool { return r.Severity != "error" })
	if exitCode != 1 || len(found) != 1 || found[0].Code != e.code {
		t.Fatalf("%q with the charts in %s: want one error %s, got exit code %d:\n%s",
			e.to, chartFolder, e.code, exitCode, output)
	}
	return output, found[0].Field
}

// writeRevisions returns a folder with old/gitlab.yaml and new/gitlab.yaml.
func writeRevisions(t *testing.T, before, after []byte) string {
	t.Helper()
	dir := t.TempDir()
	for revision, document := range map[string][]byte{"old": before, "new": after} {
		must(t, os.Mkdir(filepath.Join(dir, revision), 0o750))
		must(t, os.WriteFile(filepath.Join(dir, revision, "gitlab.yaml"), document, 0o600))
	}
	return dir
}

func validateJSON(t *testing.T, command, chartFolder, dir string, args ...string) (output string, exitCode int) {
	t.Helper()
	common := []string{"validate", "--no-cache", "--output", "json", "--charts", chartFolder}
	return run(t, dir, command, slices.Concat(common, args)...)
}

func parseResults(t *testing.T, output string) []result {
	t.Helper()
	var report struct {
		Results []result `json:"results"`
	}
	if err := json.Unmarshal([]byte(output), &report); err != nil {
		t.Fatalf("the output is not JSON: %v\n%s", err, output)
	}
	return report.Results
}

func patched(t *testing.T, document []byte, patch string) []byte {
	t.Helper()
	original, err := yaml.YAMLToJSON(document)
	must(t, err)
	change, err := yaml.YAMLToJSON([]byte(patch))
	must(t, err)
	merged, err := jsonpatch.MergePatch(original, change)
	must(t, err)
	text, err := yaml.JSONToYAML(merged)
	must(t, err)
	return text
}

// unwrapped joins each indented line to the line before it, so that it does not matter where a page wraps its output.
func unwrapped(text string) string { return indentedBreak.ReplaceAllString(text, " ") }
