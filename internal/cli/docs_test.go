//go:build bridge

package cli_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const docs = "../../docs"

// TestTheFaultsThatOtherDocumentsShowAreReal: an ellipsis cuts a long one.
func TestTheFaultsThatOtherDocumentsShowAreReal(t *testing.T) {
	printed, examples := realLines(t), 0
	for _, file := range []string{docs + "/reference/output.md", docs + "/command/check.md"} {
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
	return printed
}

func TestGoldenReference(t *testing.T) {
	text, withoutExample := cli.Reference()
	compare(t, docs+"/reference/cli.md", text+managerReference(t))
	if len(withoutExample) > 0 {
		t.Errorf("commands without an example: %q", withoutExample)
	}
}

// managerReference has the flags with two dashes, because the operator's chart accepts only that form.
func managerReference(t *testing.T) string {
	t.Helper()
	help, err := exec.CommandContext(t.Context(), program.Manager(t), "--help").Output()
	if err != nil {
		t.Fatal(err)
	}
	return "\n## manager\n\nThe operator's program. [Configure the operator](../operator/configure.md) shows how to set its flags and variables.\n\n```text\n" +
		strings.NewReplacer("\n  -", "\n  --", "\t", "  ").Replace(string(help)) + "```\n"
}
