// Package manual_test runs the commands of the README and the tutorials, and validates the YAML examples of the
// documentation.
package manual_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// TestManual runs the README first, because it installs the command that validates the examples.
func TestManual(t *testing.T) {
	program.DependOn(t, "cmd/portcullis", "bridge")
	bin := t.TempDir()
	t.Setenv("GOBIN", bin)
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))

	newSession(t).follow(t, pageSteps(t, "README.md", "console"))
	if _, err := os.Stat(filepath.Join(bin, "portcullis")); err != nil {
		t.Fatalf("the README does not install the command: %v", err)
	}

	t.Run("installation of the CLI", followCLIInstallation)
	t.Run("repository tutorial", followRepositoryTutorial)
	t.Run("examples", validateExamples)
}

// GitHub shows a README 830 pixels wide, and a longer line of code scrolls sideways.
func TestTheCodeOfTheREADMEFitsItsPage(t *testing.T) {
	const width = 92
	for _, block := range fenced.FindAllStringSubmatch(readFile(t, "README.md"), -1) {
		for line := range strings.SplitSeq(block[3], "\n") {
			if len(line) > width {
				t.Errorf("a line of code in README.md is wider than %d columns: %s", width, line)
			}
		}
	}
}

// The README's scripts start a cluster or run this test, so CI executes them as steps of their own.
func TestCIRunsTheScriptsOfTheREADME(t *testing.T) {
	ciLines := map[string]bool{}
	for line := range strings.Lines(readFile(t, ".ci/run") + readFile(t, "scripts/e2e.sh")) {
		ciLines[strings.TrimSpace(line)] = true
	}

	scripts := strings.Join(codeBlocks(t, "README.md", "sh"), "")
	if scripts == "" {
		t.Fatal("the README names no script")
	}
	for line := range strings.Lines(scripts) {
		command, _, _ := strings.Cut(line, "#")
		if !ciLines[strings.TrimSpace(command)] && !strings.HasPrefix(command, "git clone ") {
			t.Errorf("CI does not run %s", command)
		}
	}
}

// followCLIInstallation runs the commands of the page about installing the CLI.
func followCLIInstallation(t *testing.T) {
	newSession(t).follow(t, pageSteps(t, "docs/command/install.md", "console"))
}

// followRepositoryTutorial runs the commands of the tutorial, and checks the picture that shows two of them.
func followRepositoryTutorial(t *testing.T) {
	const page = "docs/start/repository.md"
	t.Setenv("TMPDIR", t.TempDir())
	tutorial := pageSteps(t, page, "console")

	newSession(t).follow(t, tutorial)

	edit := findStep(t, tutorial, "existingClaim")
	validation := findStep(t, tutorial, "validate --base main .")
	checkPicture(t, "docs/images/data-loss.svg", edit, validation)
}
