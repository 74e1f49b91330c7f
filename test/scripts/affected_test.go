//go:build bridge

package scripts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestAffectedScriptSelectsThePackagesThatAChangeCanBreak(t *testing.T) {
	const script = "../../scripts/affected.sh"
	testfile.Text(t, script) // go test then repeats this test when the script changes.
	cacheGoOutput(t)

	tests := []struct {
		name         string
		changedFile  string
		wantSelected []string
		wantOmitted  []string
	}{
		{
			name:         "product code selects its package and its importers",
			changedFile:  "internal/lint/compare/any.go",
			wantSelected: []string{"./internal/lint/compare", "./internal/cli", "./test/changes", "./test/cases"},
			wantOmitted:  []string{"./internal/values", "./internal/harbor/plan"},
		},
		{
			name:         "a page selects the tests that read the manual",
			changedFile:  "docs/operator/configure.md",
			wantSelected: []string{"./docs", "./test/manual", "./test/monitoring"},
			wantOmitted:  []string{"./internal/memo"},
		},
		{
			name:         "shared cases select the package that reads them",
			changedFile:  "test/applicationsets/cases/a/b",
			wantSelected: []string{"./internal/repo/applicationset"},
			wantOmitted:  []string{"./internal/cli"},
		},
		{
			name:         "a test file selects no importer",
			changedFile:  "internal/values/any_test.go",
			wantSelected: []string{"./internal/values"},
			wantOmitted:  []string{"./internal/cli", "./test/cases"},
		},
		{
			name:         "test data selects no importer",
			changedFile:  "internal/render/testdata/a/b.yaml",
			wantSelected: []string{"./internal/render"},
			wantOmitted:  []string{"./internal/cli"},
		},
		{
			name:         "an example selects the tests that read it",
			changedFile:  "examples/gitlab.yaml",
			wantSelected: []string{"./test/manual", "./test/envtest/manager"},
			wantOmitted:  []string{"./internal/memo"},
		},
		{
			name:         "the test cluster does not select the CLI",
			changedFile:  "test/cluster/main.go",
			wantSelected: []string{"./test/cluster"},
			wantOmitted:  []string{"./internal/cli"},
		},
		{
			name:         "go.mod selects unrelated packages",
			changedFile:  "go.mod",
			wantSelected: []string{"./internal/values", "./internal/memo"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			command := exec.CommandContext(t.Context(), "bash", script)
			command.Stdin = strings.NewReader(tt.changedFile + "\n")
			command.Stderr = t.Output()
			output, err := command.Output()
			if err != nil {
				t.Fatal(err)
			}

			got := strings.Fields(string(output))
			for _, name := range tt.wantSelected {
				if !slices.Contains(got, name) {
					t.Errorf("selected packages = %v, want %s among them", got, name)
				}
			}
			for _, name := range tt.wantOmitted {
				if slices.Contains(got, name) {
					t.Errorf("selected packages = %v, want them without %s", got, name)
				}
			}
		})
	}
}

// cacheGoOutput puts a go on the PATH that asks the real one each question once. Listing all packages takes seconds.
func cacheGoOutput(t *testing.T) {
	t.Helper()
	program, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}

	const wrapper = `#!/bin/sh -e
answer="$0.$(echo "$*" | cksum)"
[ -f "$answer" ] || "$REAL_GO" "$@" >"$answer"
cat "$answer"
`
	dir := t.TempDir()
	err = os.WriteFile(filepath.Join(dir, "go"), []byte(wrapper), 0o755)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("REAL_GO", program)
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}
