package convention

import (
	"path"
	"slices"
	"strings"
)

// IsHarmless reports whether a file is meant for people, Git or a pipeline, such as README.md or .gitlab-ci.yml.
// An edit of such a file cannot reach a cluster unless a build names the file.
func IsHarmless(file string) bool {
	base := path.Base(file)

	return isDocumentation(base) || isToolConfig(base) || isInToolFolder(file)
}

// isDocumentation reports whether a file name belongs to a text document or to a notice such as LICENSE.txt.
func isDocumentation(base string) bool {
	extensions := []string{".md", ".markdown", ".mdx", ".rst", ".adoc"}
	notices := []string{"README", "LICENSE", "NOTICE", "CODEOWNERS", "OWNERS"}

	return slices.Contains(extensions, path.Ext(base)) || slices.Contains(notices, strings.TrimSuffix(base, ".txt"))
}

// isToolConfig reports whether a file name belongs to the configuration of Git or of another development tool.
func isToolConfig(base string) bool {
	exactNames := []string{
		".gitignore", ".gitattributes", ".gitkeep", ".editorconfig", "renovate.json", "renovate.json5",
		".sops.yaml", // With another extension, as in .sops.env, the file holds encrypted values.
	}
	if slices.Contains(exactNames, base) {
		return true
	}

	// These names match with any extension, or without one.
	stems := []string{".portcullis", ".gitlab-ci", ".pre-commit-config", ".renovaterc", ".yamllint"}
	stem := strings.TrimSuffix(base, path.Ext(base))

	return slices.Contains(stems, base) || slices.Contains(stems, stem)
}

// isInToolFolder reports whether a file holds settings in the top-level folder of a CI service, a bot or an editor,
// such as .github/workflows/check.yaml.
func isInToolFolder(file string) bool {
	topFolder, rest, _ := strings.Cut(file, "/")
	if topFolder == ".renovate" || topFolder == ".vscode" {
		return true
	}

	ciFolders := []string{".github", ".gitlab", ".gitea", ".forgejo", ".circleci"}
	if !slices.Contains(ciFolders, topFolder) {
		return false
	}

	// A pipeline may deploy a file such as .gitlab/auto-deploy-values.yaml.
	if strings.Contains(rest, "values") {
		return false
	}

	// It may also deploy from a subfolder, as with .github/deploy/prod.yaml, so only known subfolders count.
	settingsFolders := []string{"workflows", "actions", "ci", "linters", "renovate", "ISSUE_TEMPLATE"}
	subfolder, _, isNested := strings.Cut(rest, "/")

	return !isNested || slices.Contains(settingsFolders, subfolder)
}
