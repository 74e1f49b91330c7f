//go:build e2e

package manual_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestOperatorTutorials uses the cluster and the operator of the demo if they run, and otherwise starts them. Both pages stop them in
// their last step, so that runs only once.
func TestOperatorTutorials(t *testing.T) {
	harbor, gitlab := steps(t, "docs/start/harbor.md", "console"), steps(t, "docs/start/gitlab.md", "console")
	last := len(gitlab) - 1
	if got, want := harbor[len(harbor)-1].command, gitlab[last].command; got != want {
		t.Fatalf("the Harbor tutorial ends with %q, want %q", got, want)
	}
	newSession(t).follow(t, harbor[:len(harbor)-1])
	s := newSession(t)
	cleanUp := last - 1
	s.follow(t, gitlab[:cleanUp])
	followREADMERefusals(t, s)
	s.follow(t, gitlab[cleanUp:])
	if output := find(t, gitlab, "-f tutorial.yaml").output; strings.Contains(output, "Warning:") {
		t.Errorf("the tutorial's GitLabCore gets a warning:\n%s", output)
	}
	picture(t, "docs/images/gitlab.svg", find(t, gitlab, "NGINX"), find(t, gitlab, "-f tutorial.yaml"), find(t, gitlab, "--for=condition=Ready"), find(t, gitlab, "get ingress"))
}

// followREADMERefusals runs the README's kubectl commands on edited copies of the tutorial's GitLabCore.
func followREADMERefusals(t *testing.T, s *session) {
	t.Helper()
	tutorial, _ := s.run(t, "cat tutorial.yaml")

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

		shown := find(t, steps(t, "README.md", "shellsession"), example.command)
		output, code := s.run(t, strings.Replace(shown.command, "gitlab.yaml", file, 1))

		if code != 1 || !strings.Contains(unwrapped(output), unwrapped(shown.want)) {
			t.Errorf("%s: exit code %d; output:\n%s\nthe README shows:\n%s", shown.command, code, output, shown.want)
		}
	}
}
