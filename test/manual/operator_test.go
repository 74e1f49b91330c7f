//go:build e2e

package manual_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestOperatorTutorials uses the cluster and the operator of the demo if they run, and otherwise starts them. Both
// pages stop them in their last step, so that runs only once.
func TestOperatorTutorials(t *testing.T) {
	harbor := pageSteps(t, "docs/start/harbor.md", "console")
	gitlab := pageSteps(t, "docs/start/gitlab.md", "console")
	if got, want := harbor[len(harbor)-1].command, gitlab[len(gitlab)-1].command; got != want {
		t.Fatalf("the Harbor tutorial ends with %q, want %q", got, want)
	}

	t.Log("following the Harbor tutorial, without stopping the cluster")
	newSession(t).follow(t, harbor[:len(harbor)-1])

	t.Log("following the GitLab tutorial, with the README's refusals before its two steps of cleaning up")
	terminal := newSession(t)
	cleanUp := len(gitlab) - 2
	terminal.follow(t, gitlab[:cleanUp])
	followREADMERefusals(t, terminal)
	terminal.follow(t, gitlab[cleanUp:])

	apply := findStep(t, gitlab, "-f tutorial.yaml")
	if strings.Contains(apply.output, "Warning:") {
		t.Errorf("the tutorial's GitLabCore gets a warning:\n%s", apply.output)
	}
	checkPicture(t, "docs/images/gitlab.svg",
		findStep(t, gitlab, "NGINX"),
		apply,
		findStep(t, gitlab, "--for=condition=Ready"),
		findStep(t, gitlab, "get ingress"),
	)
}

// followREADMERefusals runs the README's kubectl commands on edited copies of the tutorial's GitLabCore.
func followREADMERefusals(t *testing.T, terminal *session) {
	t.Helper()
	tutorial, exitCode := terminal.run(t, "cat tutorial.yaml")
	if exitCode != 0 {
		t.Fatalf("cannot read the tutorial's GitLabCore: %s", tutorial)
	}

	for _, example := range readmeExamples {
		if example.command == "" {
			continue
		}

		edited := patched(t, []byte(tutorial), example.edit)
		if !example.isUpdate {
			edited = patched(t, edited, "metadata: {namespace: default}")
		}
		file := filepath.Join(t.TempDir(), "gitlab.yaml")
		must(t, os.WriteFile(file, edited, 0o600))

		shown := findStep(t, pageSteps(t, "README.md", "shellsession"), example.command)
		output, code := terminal.run(t, strings.Replace(shown.command, "gitlab.yaml", file, 1))

		if code != 1 {
			t.Errorf("%s: exit code = %d, want 1", shown.command, code)
		}
		if !strings.Contains(unwrapped(output), unwrapped(shown.want)) {
			t.Errorf("%s prints:\n%s\nthe README shows:\n%s", shown.command, output, shown.want)
		}
	}
}
