// Package program gives tests the built programs. Linking the command takes longer than most tests that run it.
package program

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"
)

const module = "github.com/portcullis-operator/portcullis/"

// Command returns the path of the command with the GitLab kinds: the absolute one in the variable PORTCULLIS, or else
// a new build.
func Command(tb testing.TB) string {
	tb.Helper()
	if built := os.Getenv("PORTCULLIS"); built != "" {
		return built
	}
	return Build(tb, "cmd/portcullis", "bridge")
}

// Manager returns the path of the manager with the GitLab kinds: the absolute one in the variable MANAGER, or else a
// new build.
func Manager(tb testing.TB) string {
	tb.Helper()
	if built := os.Getenv("MANAGER"); built != "" {
		return built
	}
	return Build(tb, "cmd/manager", "bridge")
}

// Build links a program of this module into a folder of the test, with its symbols and without debugging information.
func Build(tb testing.TB, name, tags string) string {
	tb.Helper()
	DependOn(tb, name, tags)
	binary := filepath.Join(tb.TempDir(), path.Base(name))
	cmd := exec.CommandContext(tb.Context(), "go", "build",
		"-tags="+tags, "-buildvcs=false", "-ldflags=-w", "-o", binary, module+name)
	if out, err := cmd.CombinedOutput(); err != nil {
		tb.Fatalf("build %s: %v\n%s", name, err, out)
	}
	return binary
}

// sources makes go list print the files that a package of this module is built from.
const sources = `{{if and .Module .Module.Main}}{{$dir := .Dir}}{{.Module.GoMod}}
{{range .GoFiles}}{{$dir}}/{{.}}
{{end}}{{range .EmbedFiles}}{{$dir}}/{{.}}
{{end}}{{end}}`

// DependOn makes go test repeat a test when the source of a program changes. It sees the files that a test looks at,
// but not those that a go command reads for the test, and would otherwise report the result of an earlier build.
func DependOn(tb testing.TB, name, tags string) {
	tb.Helper()
	cmd := exec.CommandContext(tb.Context(), "go", "list", "-deps", "-tags="+tags, "-f", sources, module+name)
	files, err := cmd.Output()
	if err != nil {
		tb.Fatalf("list the sources of %s: %v", name, err)
	}

	for file := range strings.Lines(string(files)) {
		if _, err := os.Stat(strings.TrimSpace(file)); err != nil {
			tb.Fatal(err)
		}
	}
}
