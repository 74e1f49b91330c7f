package convention

import (
	"path"
	"slices"
	"strings"
)

// sourceExtensions lists the extensions of code and images, separated by white space. Languages that mostly describe
// deployments, such as Jsonnet, CUE and Terraform, are left out on purpose.
const sourceExtensions = `
	.bash .bat .bats .c .cc .cjs .clj .cpp .cs .csproj .css .dart .dockerfile .erb .erl .ex .exs
	.go .gradle .groovy .h .hpp .hs .html .ipynb .java .js .jsx .kt .kts .less .lua .mjs .mk
	.php .pl .proto .ps1 .py .rb .rs .scala .scss .sh .sql .svelte .swift .ts .tsx .vue .zsh
	.gif .ico .jpeg .jpg .png .svg .webp`

// buildFiles lists the file names of build tools and package managers, separated by white space.
const buildFiles = `
	.dockerignore Cargo.lock Cargo.toml Containerfile Dockerfile Gemfile Gemfile.lock Jenkinsfile Justfile Makefile
	composer.json composer.lock go.mod go.sum justfile package-lock.json package.json pnpm-lock.yaml poetry.lock
	pom.xml pyproject.toml requirements.txt tsconfig.json uv.lock yarn.lock`

// IsSourceCode reports whether a file is named like a script or a part of a program's source, such as main.go,
// logo.png or Dockerfile.dev. It tells those files from manifests in a repository that holds both.
func IsSourceCode(file string) bool {
	base := path.Base(file)
	isBuildFile := slices.Contains(strings.Fields(buildFiles), base) || strings.HasPrefix(base, "Dockerfile.")

	return isBuildFile || slices.Contains(strings.Fields(sourceExtensions), path.Ext(base))
}
