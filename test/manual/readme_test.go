// Package manual_test runs the commands of the README and the tutorials, and validates the YAML examples of the documentation.
package manual_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

const root = "../.."

var fenced = regexp.MustCompile("(?ms)^( *)```(\\w*)\n(.*?)^ *```$")

var commentOrBlank = regexp.MustCompile(`(?m)^ *(#.*)?\n`)

// TestManual runs the README first, because it installs the command that validates the examples.
func TestManual(t *testing.T) {
	program.DependOn(t, "cmd/portcullis", "bridge")
	bin := t.TempDir()
	t.Setenv("GOBIN", bin)
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	newSession(t).follow(t, steps(t, "README.md", "console"))
	if _, err := os.Stat(filepath.Join(bin, "portcullis")); err != nil {
		t.Fatalf("the README does not install the command: %v", err)
	}
	t.Run("installation of the CLI", followCLIInstallation)
	t.Run("repository tutorial", followRepositoryTutorial)
	t.Run("examples", validateExamples)
}

func followCLIInstallation(t *testing.T) {
	newSession(t).follow(t, steps(t, "docs/command/install.md", "console"))
}

func followRepositoryTutorial(t *testing.T) {
	const page = "docs/start/repository.md"
	t.Setenv("TMPDIR", t.TempDir())
	all := steps(t, page, "console")
	newSession(t).follow(t, all)
	picture(t, "docs/images/data-loss.svg", find(t, all, "existingClaim"), find(t, all, "validate --base main ."))
}

func TestPagesShowTheExampleFilesAsTheyAre(t *testing.T) {
	for file, page := range map[string]string{
		exampleInstance: "docs/gitlab/run.md",

		"config/samples/harbor/project.yaml":            "docs/start/harbor.md",
		"config/samples/policies/replicas_test.yaml":    "docs/operator/policies.md",
		"examples/install/argocd-health.yaml":           "docs/operator/flux-and-argocd.md",
		"examples/install/argocd.yaml":                  "docs/operator/install.md",
		"examples/install/flux.yaml":                    "docs/operator/install.md",
		"examples/install/kustomize/kustomization.yaml": "docs/operator/install.md",
		"examples/retention.yaml":                       "docs/start/harbor.md",
		"examples/testdata/webhook_test.go":             "docs/operator/webhooktest.md",
	} {
		language := strings.TrimPrefix(filepath.Ext(file), ".")
		if !slices.Contains(blocks(t, page, language), read(t, file)) {
			t.Errorf("%s does not show %s", page, file)
		}
	}

	// These pages explain the files in their own text, so they may leave out comments and blank lines.
	for file, page := range map[string]string{
		"config/samples/orbit_v2alpha1.yaml":  "docs/gitlab/addons.md",
		"config/samples/siphon_v2alpha1.yaml": "docs/gitlab/addons.md",
		"examples/bundled/cert-manager.yaml":  "docs/gitlab/from-helm.md",
		"examples/bundled/envoy-gateway.yaml": "docs/gitlab/from-helm.md",
		"examples/bundled/nginx.yaml":         "docs/gitlab/from-helm.md",
		"examples/bundled/runner.yaml":        "docs/gitlab/from-helm.md",
		"examples/envoy-gatewayclass.yaml":    "docs/gitlab/networking.md",
		"examples/envoy-policies.yaml":        "docs/gitlab/networking.md",
	} {
		want := commentOrBlank.ReplaceAllString(read(t, file), "")
		showsFile := func(block string) bool { return commentOrBlank.ReplaceAllString(block, "") == want }

		if !slices.ContainsFunc(blocks(t, page, "yaml"), showsFile) {
			t.Errorf("%s does not show %s", page, file)
		}
	}
}

func TestTheREADMEShowsAnExcerptOfTheExample(t *testing.T) {
	example := []byte(read(t, exampleInstance))
	excerpt := blocks(t, "README.md", "yaml")[0]

	if !slices.Equal(patched(t, example, excerpt), patched(t, example, "{}")) {
		t.Errorf("the README's GitLabCore has a value that %s lacks:\n%s", exampleInstance, excerpt)
	}
}

// GitHub shows a README 830 pixels wide, and a longer line of code scrolls sideways.
func TestTheCodeOfTheREADMEFitsItsPage(t *testing.T) {
	const width = 92
	for _, block := range fenced.FindAllStringSubmatch(read(t, "README.md"), -1) {
		for line := range strings.SplitSeq(block[3], "\n") {
			if len(line) > width {
				t.Errorf("wider than %d columns: %s", width, line)
			}
		}
	}
}

// The README's scripts start a cluster or run this test, so CI executes them as steps of their own.
func TestCIRunsTheScriptsOfTheREADME(t *testing.T) {
	steps := map[string]bool{}
	for line := range strings.Lines(read(t, ".ci/run") + read(t, "scripts/e2e.sh")) {
		steps[strings.TrimSpace(line)] = true
	}
	scripts := strings.Join(blocks(t, "README.md", "sh"), "")
	if scripts == "" {
		t.Fatal("the README names no script")
	}
	for line := range strings.Lines(scripts) {
		if command, _, _ := strings.Cut(line, "#"); !steps[strings.TrimSpace(command)] && !strings.HasPrefix(command, "git clone ") {
			t.Errorf("CI does not run %s", command)
		}
	}
}

// blocks returns the fenced blocks of a language in a page, without their indentation.
func blocks(t *testing.T, page, language string) []string {
	t.Helper()
	var out []string
	for _, match := range fenced.FindAllStringSubmatch(read(t, page), -1) {
		if match[2] == language {
			out = append(out, strings.ReplaceAll("\n"+match[3], "\n"+match[1], "\n")[1:])
		}
	}
	return out
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, file))
	must(t, err)
	return string(text)
}

func run(t *testing.T, dir, name string, args ...string) (string, int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	output, err := cmd.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		must(t, err)
	}
	return string(output), cmd.ProcessState.ExitCode()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
