//go:build e2e

package manual_test

import "testing"

// TestGitLabTutorial uses the cluster and the operator of the demo if they run, and otherwise starts them. It stops them, as the page does.
func TestGitLabTutorial(t *testing.T) {
	s, all := newSession(t), steps(t, "docs/start/gitlab.md", "console")
	last := len(all) - 1
	s.follow(t, all[:last])
	s.follow(t, steps(t, "README.md", "shellsession")) // They need the cluster, which the last step stops.
	s.follow(t, all[last:])
	picture(t, "docs/images/gitlab.svg", find(t, all, "NGINX"), find(t, all, "apply -f external"), find(t, all, "--for=condition=Ready"), find(t, all, "get ingress"))
}
