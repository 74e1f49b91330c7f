package floors

import "testing"

func TestProductsStayApart(t *testing.T) {
	for edge, want := range map[[2]string]int{
		{"internal/lint/report", "internal/gitlab/plan"}: 1,
		{"internal/kube/diff", "internal/harbor/rules"}:  1,
		{"internal/repo/build", "internal/chart"}:        1,
		{"internal/gitops", "internal/repo"}:             1,
		{"internal/gitlab/admit", "internal/gitops"}:     1,
		{"internal/harbor/plan", "internal/lint"}:        1,
		{"internal/cli/offline", "internal/lint"}:        0,
		{"internal/lint", "internal/repo"}:               0,
	} {
		if got := crossings([]source{{path: edge[0], inside: edge[1:]}}); len(got) != want {
			t.Errorf("%s imports %s: got %q", edge[0], edge[1], got)
		}
	}
}

func TestFoldersDoNotImportEachOther(t *testing.T) {
	down := []source{
		{path: "internal/lint/checks", inside: []string{"internal/lint", "internal/gitops"}},
		{path: "internal/gitops", inside: []string{"internal/repo/build"}},
	}
	if got := circles(down); len(got) != 0 {
		t.Errorf("imports that go down: got %q", got)
	}
	if got := circles(append(down, source{path: "internal/repo", inside: []string{"internal/lint/diskcache"}})); len(got) != 3 {
		t.Errorf("a circle of three folders: got %q", got)
	}
}
