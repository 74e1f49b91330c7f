package convention

import (
	"path"
	"slices"
	"strings"
)

// IsHarmless reports whether a file is for people, for Git or for a pipeline. It then reaches a cluster only if a build names it.
func IsHarmless(file string) bool {
	base := path.Base(file)
	top, _, _ := strings.Cut(file, "/")
	stem := strings.TrimSuffix(base, path.Ext(base))
	isDocument := slices.Contains([]string{".md", ".markdown", ".mdx", ".rst", ".adoc"}, path.Ext(base))
	isNotice := slices.Contains([]string{"README", "LICENSE", "NOTICE", "CODEOWNERS", "OWNERS"}, strings.TrimSuffix(base, ".txt"))
	isOfGit := slices.Contains([]string{".gitignore", ".gitattributes", ".gitkeep", ".editorconfig"}, base)
	isOfTool := slices.ContainsFunc([]string{".portcullis", ".gitlab-ci", ".pre-commit-config", ".renovaterc", ".sops", ".yamllint"}, func(name string) bool {
		return name == base || name == stem
	})
	isOfRenovate := base == "renovate.json" || base == "renovate.json5"
	isOfPipeline := slices.Contains([]string{".github", ".gitlab", ".gitea", ".forgejo", ".circleci", ".renovate", ".vscode"}, top)
	return isDocument || isNotice || isOfGit || isOfTool || isOfRenovate || isOfPipeline
}
