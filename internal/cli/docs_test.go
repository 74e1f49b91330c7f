//go:build bridge

package cli_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/corpus"
)

const docs = "../../docs"

// TestExamplesAreReal holds every example of the documents to a golden file, so that they say what the product says.
func TestExamplesAreReal(t *testing.T) {
	printed := realLines(t)
	// A render that waits for others is in no golden file, nor is what the command never withholds, nor what only a cluster knows;
	// package plan builds these sentences.
	printed["spec: not rendered, so the templates are not checked: too many renders are waiting: no render process was free within 4s (chart gitlab 10.4.1)"] = true
	printed["spec.chart.valuesFrom[0]: SchemaViolation, caused by referenced values; "+
		"for details, run: kubectl get -n prod gitlabcore/gitlab secret/gitlab-secret-values -o yaml | portcullis validate -"] = true
	printed["spec.version.major: this upgrades from major 10 to 11: chart 10.5.0 ran, and type Latest selects 11.0.0; read what GitLab 20 removes first"] = true
	printed["spec.version.version: chart gitlab 10.6.0 is in the repository and not pulled yet, so the values are not checked against it"] = true
	printed["metadata.namespace: apps has the label portcullis.dev/gate=enforce; the value warn lets the release pass; "+
		"until it passes, Flux applies no other resource of Kustomization apps"] = true
	examples := 0
	for line := range strings.Lines(testfile.Text(t, docs+"/codes.md")) {
		if example, ok := strings.CutPrefix(line, "    "); ok {
			examples++
			holds(t, printed, example)
		}
	}
	inside := false
	for line := range strings.Lines(testfile.Text(t, docs+"/cli.md")) {
		switch {
		case strings.HasPrefix(line, "```"):
			inside = !inside
		case inside && !strings.HasPrefix(line, "$ "):
			examples++
			holds(t, printed, line)
		}
	}
	if examples < 60 {
		t.Errorf("found only %d lines of examples", examples)
	}
}

// TestTheFaultsThatOtherDocumentsShowAreReal: an ellipsis cuts a long one.
func TestTheFaultsThatOtherDocumentsShowAreReal(t *testing.T) {
	printed, examples := realLines(t), 0
	for _, file := range []string{docs + "/releases.md"} {
		for _, line := range regexp.MustCompile(`(?m)^\S+\.yaml:\d+:\d+: .*$`).FindAllString(testfile.Text(t, file), -1) {
			examples++
			start, cut := strings.CutSuffix(strings.ReplaceAll(line, "manifests/", "in/"), "…")
			found := printed[start]
			for known := range printed {
				found = found || cut && strings.HasPrefix(known, start)
			}
			if !found {
				t.Errorf("%s shows what no golden file has:\n%s", file, line)
			}
		}
	}
	if examples < 1 {
		t.Errorf("found only %d examples", examples)
	}
}

func holds(t *testing.T, printed map[string]bool, line string) {
	t.Helper()
	if line = strings.TrimRight(strings.ReplaceAll(line, "manifests/", "in/"), "\n"); !printed[line] && !printed[line+","] {
		t.Errorf("no golden file has the example:\n%s", line)
	}
}

func realLines(t *testing.T) map[string]bool {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", "*", "want.*"))
	if err != nil {
		t.Fatal(err)
	}
	printed := map[string]bool{}
	for _, f := range files {
		for line := range strings.Lines(testfile.Text(t, f)) {
			printed[strings.TrimRight(line, "\n")] = true
		}
	}
	for _, kind := range []string{"gitlabcore", "chart"} {
		examples, err := corpus.Examples(kind)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range examples {
			for _, f := range e.Want.Faults {
				printed[f.Field+": "+f.Message] = true
			}
		}
	}
	return printed
}
