package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// Flux cannot build files that .sourceignore leaves out. But a test cluster that is ignored as a whole probably gets
// its files from a source with other rules.
func TestAKustomizationInAnIgnoredFolderMayHaveAnotherSource(t *testing.T) {
	const source = `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: flux-system, namespace: flux-system}
spec: {interval: 1h, url: 'https://git.example.com/fleet.git'}
`
	const ignoreAllButSrc = "*\n!/src/\n"
	const ignoredFileError = "error: .*leaves out of the source"
	// The Flux Kustomization in tests/cluster applies tests/web from the source flux-system, which no file defines.
	files := repoFiles{
		"tests/kustomization.yaml":         "resources: [cluster]",
		"tests/cluster/kustomization.yaml": "resources: [web.yaml]",
		"tests/cluster/web.yaml":           strings.Replace(fluxKustomization("web"), "./web", "./tests/web", 1),
		"tests/web/kustomization.yaml":     "resources: [a.yaml]",
		"tests/web/a.yaml":                 configMapInDefault("a"),
	}

	tests := []struct {
		name         string
		edits        repoFiles
		wantExitCode int
		wantOutput   outputCheck
	}{
		{
			name:         "accepts it if both the Kustomization and its path are ignored",
			edits:        repoFiles{".sourceignore": ignoreAllButSrc},
			wantExitCode: cli.ExitOK,
			wantOutput:   doesNotMatch(ignoredFileError),
		},
		{
			name:         "fails if only a resource is ignored",
			edits:        repoFiles{".sourceignore": "/tests/web/a.yaml\n"},
			wantExitCode: cli.ExitFaults,
			wantOutput:   matches(ignoredFileError),
		},
		{
			name:         "fails if the repository defines the source",
			edits:        repoFiles{".sourceignore": ignoreAllButSrc, "src/source.yaml": source},
			wantExitCode: cli.ExitFaults,
			wantOutput:   matches(ignoredFileError),
		},
		{
			name: "fails if the path is kept, but its base is ignored",
			edits: repoFiles{
				".sourceignore":             "/*\n!/web/\n",
				"tests/cluster/web.yaml":    fluxKustomization("web"),
				"web/kustomization.yaml":    "resources: [../common]",
				"common/kustomization.yaml": "resources: [a.yaml]",
				"common/a.yaml":             configMapWithoutNamespace("a"),
			},
			wantExitCode: cli.ExitFaults,
			wantOutput:   matches(ignoredFileError),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files.with(tt.edits).expectRun(t, "validate .", tt.wantExitCode, tt.wantOutput)
		})
	}
}
