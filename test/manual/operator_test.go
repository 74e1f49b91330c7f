//go:build e2e

package manual_test

import (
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
	followREADMERefusal(t, s)
	s.follow(t, gitlab[cleanUp:])
	if output := find(t, gitlab, "apply -f tutorial").output; strings.Contains(output, "Warning:") {
		t.Errorf("the tutorial's GitLabCore gets a warning:\n%s", output)
	}
	picture(t, "docs/images/gitlab.svg", find(t, gitlab, "NGINX"), find(t, gitlab, "apply -f tutorial"), find(t, gitlab, "--for=condition=Ready"), find(t, gitlab, "get ingress"))
}

// followREADMERefusal runs the README's kubectl command on the tutorial's instance. The README has the answer for the published chart.
func followREADMERefusal(t *testing.T, s *session) {
	t.Helper()
	shown := find(t, steps(t, "README.md", "shellsession"), "kubectl patch")
	output, code := s.run(t, shown.command+" -n tutorial")
	if want := unwrapped(shown.want); code != 1 || !strings.Contains(strings.ReplaceAll(output, standInNote, ""), want) {
		t.Errorf("%s: exit code %d; output:\n%s\nthe README shows:\n%s", shown.command, code, output, want)
	}
}
