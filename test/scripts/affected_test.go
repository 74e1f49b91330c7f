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

func TestQuickSelectsThePackagesThatAChangeCanBreak(t *testing.T) {
	const script = "../../scripts/affected.sh"
	testfile.Text(t, script) // go test then repeats this test when the script changes.
	rememberGoList(t)
	for file, c := range map[string]struct{ selected, notSelected []string }{
		"internal/lint/compare/any.go": {
			selected:    []string{"./internal/lint/compare", "./internal/cli", "./test/changes", "./test/cases"},
			notSelected: []string{"./internal/values", "./internal/harbor/plan"},
		},
		"docs/operator/configure.md": {
			selected:    []string{"./docs", "./test/manual", "./test/monitoring"},
			notSelected: []string{"./internal/memo"},
		},
		"test/applicationsets/cases/a/b":    {selected: []string{"./internal/repo/applicationset"}, notSelected: []string{"./internal/cli"}},
		"internal/values/any_test.go":       {selected: []string{"./internal/values"}, notSelected: []string{"./internal/cli", "./test/cases"}},
		"internal/render/testdata/a/b.yaml": {selected: []string{"./internal/render"}, notSelected: []string{"./internal/cli"}},
		"examples/gitlab.yaml":              {selected: []string{"./test/manual", "./test/envtest/manager"}, notSelected: []string{"./internal/memo"}},
		"test/cluster/main.go":              {selected: []string{"./test/cluster"}, notSelected: []string{"./internal/cli"}},
		"go.mod":                            {selected: []string{"./internal/values", "./internal/memo"}},
	} {
		t.Run(file, func(t *testing.T) {
			command := exec.CommandContext(t.Context(), "bash", script)
			command.Stdin = strings.NewReader(file + "\n")
			command.Stderr = t.Output()
			output, err := command.Output()
			if err != nil {
				t.Fatal(err)
			}
			got := strings.Fields(string(output))
			for _, name := range slices.Concat(c.selected, c.notSelected) {
				if want := slices.Contains(c.selected, name); slices.Contains(got, name) != want {
					t.Errorf("%s is selected: want %v, got %v", name, want, got)
				}
			}
		})
	}
}

// rememberGoList puts a go on the PATH that asks the real one each question once. Listing all packages takes seconds.
func rememberGoList(t *testing.T) {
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
