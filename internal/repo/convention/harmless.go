package convention

import (
	"path"
	"slices"
	"strings"
)

// IsHarmless reports whether a file is for people, for Git or for a pipeline. It then reaches a
// cluster only if a build names it.
func IsHarmless(file string) bool {
	base := path.Base(file)
	stem := strings.TrimSuffix(base, path.Ext(base))
	isDocument := slices.Contains([]string{".md", ".markdown", ".mdx", ".rst", ".adoc"}, path.Ext(base))
	isNotice := slices.Contains(
		[]string{"README", "LICENSE", "NOTICE", "CODEOWNERS", "OWNERS"},
		strings.TrimSuffix(base, ".txt"),
	)
	isOfGit := slices.Contains([]string{".gitignore", ".gitattributes", ".gitkeep", ".editorconfig"}, base)
	isOfTool := slices.ContainsFunc(
		[]string{".portcullis", ".gitlab-ci", ".pre-commit-config", ".renovaterc", ".yamllint"},
		func(name string) bool {
			return name == base || name == stem
		},
	)
	isOfSOPS := base == ".sops.yaml" // With another extension, such as .env, it holds encrypted values.
	isOfRenovate := base == "renovate.json" || base == "renovate.json5"
	return isDocument || isNotice || isOfGit || isOfTool || isOfSOPS || isOfRenovate || isOfPipeline(file)
}

// isOfPipeline reports whether a file has the settings of a forge, a bot or an editor. The folder
// of a forge may also hold what its pipeline deploys, such as .gitlab/auto-deploy-values.yaml or
// .github/deploy/prod.yaml.
func isOfPipeline(file string) bool {
	top, rest, _ := strings.Cut(file, "/")
	if top == ".renovate" || top == ".vscode" {
		return true
	}
	if !slices.Contains([]string{".github", ".gitlab", ".gitea", ".forgejo", ".circleci"}, top) ||
		strings.Contains(rest, "values") {
		return false
	}
	folder, _, isNested := strings.Cut(rest, "/")
	return !isNested ||
		slices.Contains([]string{"workflows", "actions", "ci", "linters", "renovate", "ISSUE_TEMPLATE"}, folder)
}
