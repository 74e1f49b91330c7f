package floors

import "testing"

func TestCrossingsReportsImportsBetweenPartsThatMustStayApart(t *testing.T) {
	tests := []struct {
		name        string
		importer    string
		imported    string
		wantReports int
	}{
		{
			name:        "the checker may not import the GitLab operator",
			importer:    "internal/lint/report",
			imported:    "internal/gitlab/plan",
			wantReports: 1,
		},
		{
			name:        "shared code may not import the Harbor operator",
			importer:    "internal/kube/diff",
			imported:    "internal/harbor/rules",
			wantReports: 1,
		},
		{
			name:        "repo may not import charts",
			importer:    "internal/repo/build",
			imported:    "internal/chart",
			wantReports: 1,
		},
		{
			name:        "gitops may not import repo",
			importer:    "internal/gitops",
			imported:    "internal/repo",
			wantReports: 1,
		},
		{
			name:        "the GitLab operator may not import the checker",
			importer:    "internal/gitlab/admit",
			imported:    "internal/gitops",
			wantReports: 1,
		},
		{
			name:        "the Harbor operator may not import the checker",
			importer:    "internal/harbor/plan",
			imported:    "internal/lint",
			wantReports: 1,
		},
		{
			name:     "the CLI may import the checker",
			importer: "internal/cli/offline",
			imported: "internal/lint",
		},
		{
			name:     "the checker may import repo",
			importer: "internal/lint",
			imported: "internal/repo",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := crossings([]source{packageImporting(tt.importer, tt.imported)})

			if len(got) != tt.wantReports {
				t.Errorf("crossings() = %q, want %d reports", got, tt.wantReports)
			}
		})
	}
}

func TestCirclesReportsEachImportOfACycleBetweenFolders(t *testing.T) {
	lintToGitOps := packageImporting("internal/lint/checks", "internal/lint", "internal/gitops")
	gitOpsToRepo := packageImporting("internal/gitops", "internal/repo/build")
	repoToLint := packageImporting("internal/repo", "internal/lint/diskcache")

	if got := circles([]source{lintToGitOps, gitOpsToRepo}); len(got) != 0 {
		t.Errorf("circles() of a chain = %q, want none", got)
	}
	if got := circles([]source{lintToGitOps, gitOpsToRepo, repoToLint}); len(got) != 3 {
		t.Errorf("circles() of a cycle = %q, want its 3 imports", got)
	}
}

// packageImporting returns a package that imports others of this module.
func packageImporting(path string, imports ...string) source {
	return source{path: path, inside: imports}
}
