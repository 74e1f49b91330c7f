package convention

import "testing"

func TestWhatMayBeDeployedIsNotHarmless(t *testing.T) {
	for file, want := range map[string]bool{
		"apps/README.md":                  true,
		"apps/.sops.yaml":                 true,
		".gitlab-ci.yml":                  true,
		".github/dependabot.yml":          true,
		".github/workflows/check.yaml":    true,
		".github/renovate/groups.json5":   true,
		".gitlab/ci/lint.yml":             true,
		".gitlab/issue_templates/bug.md":  true,
		".circleci/config.yml":            true,
		".vscode/settings.json":           true,
		"apps/.sops.env":                  false,
		"apps/workflows/backup.yaml":      false,
		".gitlab/auto-deploy-values.yaml": false,
		".gitlab/agents/prod/config.yaml": false,
		".github/deploy/prod.yaml":        false,
	} {
		if IsHarmless(file) != want {
			t.Errorf("IsHarmless(%q) is not %t", file, want)
		}
	}
}
