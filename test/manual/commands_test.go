package manual_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// runProgram returns the combined output and the exit code of a program.
func runProgram(t *testing.T, dir, name string, args ...string) (string, int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	output, err := cmd.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		must(t, err)
	}
	return string(output), cmd.ProcessState.ExitCode()
}

// requireVariables skips the test unless all these environment variables are set.
func requireVariables(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if os.Getenv(name) == "" {
			t.Skip(name, "is not set")
		}
	}
}

// renderWithoutFindings returns the rendered objects, and fails the test if the manifests get an error or a warning.
func renderWithoutFindings(t *testing.T, command, chartFolder, manifests string) string {
	t.Helper()
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "gitlab.yaml"), []byte(manifests), 0o600))
	mustSucceed(t, dir, command, "validate", "--no-cache", "--fail-on-warning", "--charts", chartFolder, "gitlab.yaml")
	return mustSucceed(t, dir, command, "render", "--charts", chartFolder, "gitlab.yaml")
}

// mustSucceed returns the standard output of a program.
func mustSucceed(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	cmd.Stderr = &stderr
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", strings.Join(args, " "), err, output, &stderr)
	}
	return string(output)
}

// must stops the test at an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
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

// validateJSON runs "validate --output json" in dir.
func validateJSON(t *testing.T, command, chartFolder, dir string, args ...string) (output string, exitCode int) {
	t.Helper()
	common := []string{"validate", "--no-cache", "--output", "json", "--charts", chartFolder}
	return runProgram(t, dir, command, slices.Concat(common, args)...)
}

// result is a finding in the JSON output of the CLI, without its wording.
type result struct {
	Severity string `json:"severity"`
	Code     string `json:"code"`
	Field    string `json:"field"`
}

// parseResults returns the findings in the output of validateJSON.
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
