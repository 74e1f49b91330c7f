package convention

import "testing"

// A harmless file is one whose change cannot affect a cluster.
func TestDocumentationAndToolSettingsAreHarmless(t *testing.T) {
	for _, file := range []string{
		"apps/README.md",
		"apps/.sops.yaml",
		".gitlab-ci.yml",
		".github/dependabot.yml",
		".github/workflows/check.yaml",
		".github/renovate/groups.json5",
		".gitlab/ci/lint.yml",
		".gitlab/issue_templates/bug.md",
		".circleci/config.yml",
		".vscode/settings.json",
	} {
		if !IsHarmless(file) {
			t.Errorf("IsHarmless(%q) = false, want true", file)
		}
	}
}

func TestFilesThatMayBeDeployedAreNotHarmlessEvenBesideToolSettings(t *testing.T) {
	for _, file := range []string{
		"apps/.sops.env",
		"apps/workflows/backup.yaml",
		".gitlab/auto-deploy-values.yaml",
		".gitlab/agents/prod/config.yaml",
		".github/deploy/prod.yaml",
	} {
		if IsHarmless(file) {
			t.Errorf("IsHarmless(%q) = true, want false", file)
		}
	}
}
