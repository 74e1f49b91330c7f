//go:build e2e

package manual_test

import "testing"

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
	s.follow(t, gitlab[:last])
	s.follow(t, steps(t, "README.md", "shellsession"))
	s.follow(t, gitlab[last:])
	picture(t, "docs/images/gitlab.svg", find(t, gitlab, "NGINX"), find(t, gitlab, "apply -f external"), find(t, gitlab, "--for=condition=Ready"), find(t, gitlab, "get ingress"))
}
