package convention

import (
	"path"
	"slices"
	"strings"
)

// Languages that mostly describe deployments, such as Jsonnet, CUE and Terraform, are left out on purpose.
const (
	sourceExtensions = `.bash .bat .c .cc .cjs .clj .cpp .cs .csproj .css .dart .dockerfile .erb .erl .ex .exs .go .gradle .groovy
		.h .hpp .hs .html .ipynb .java .js .jsx .kt .kts .less .lua .mjs .mk .php .pl .proto .ps1 .py .rb .rs .scala .scss .sh .bats .sql
		.svelte .swift .ts .tsx .vue .zsh .gif .ico .jpeg .jpg .png .svg .webp`
	buildFiles = `.dockerignore Cargo.lock Cargo.toml Containerfile Dockerfile Gemfile Gemfile.lock Jenkinsfile Justfile Makefile
		composer.json composer.lock go.mod go.sum justfile package-lock.json package.json pnpm-lock.yaml poetry.lock pom.xml
		pyproject.toml requirements.txt tsconfig.json uv.lock yarn.lock`
)

// IsSourceCode reports whether a file is, by its name, a script or a part of a program's source:
// code, a picture or a build file.
func IsSourceCode(file string) bool {
	base := path.Base(file)
	isBuildFile := slices.Contains(strings.Fields(buildFiles), base) || strings.HasPrefix(base, "Dockerfile.")
	return isBuildFile || slices.Contains(strings.Fields(sourceExtensions), path.Ext(base))
}
