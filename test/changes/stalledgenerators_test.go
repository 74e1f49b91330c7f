package changes_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

const generatorOfApps = `apiVersion: source.extensions.fluxcd.io/v1beta1
kind: ArtifactGenerator
metadata: {name: apps, namespace: flux-system}
spec:
  pathPattern: "@repo/apps/{app}"
  sources: [{alias: repo, kind: GitRepository, name: flux-system}]
  artifacts: [{name: "{app}", copy: [{from: "@repo/apps/{app}/**", to: "@artifact/"}]}]
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: web, namespace: flux-system}
spec: {interval: 10m, path: ./, prune: true, sourceRef: {kind: ExternalArtifact, name: web}}
`

// The rules are those of buildArtifactRequests in source-watcher 2.2.
func TestAFolderThatStallsAnArtifactGeneratorIsNotChecked(t *testing.T) {
	settings := ConfigMap{Name: "settings", Namespace: "default"}.YAML()
	withFolder := func(name string) Files {
		return Files{
			"clusters/prod/flux-system/gotk-sync.yaml": FluxBootstrap("prod"),
			"clusters/prod/apps.yaml":                  generatorOfApps,
			"apps/web/all.yaml":                        settings,
			"apps/" + name + "/README.md":              Added("# Draft"),
		}
	}
	stalls := func(name, folder, problem string) Case {
		return Case{
			Name:         name,
			Files:        withFolder(folder),
			WantExitCode: cli.ExitFailure,
			WantFindings: []string{"warning NotBuilt"},
			WantMatch:    "ArtifactGenerator apps stalls at the folder .*" + problem,
		}
	}

	RunCases(t, []Case{
		stalls("does not pass a name that is no label value", "_template", `"_template" is not a valid label value`),
		stalls("does not pass a name that is too long", strings.Repeat("a", 64), "not a valid label value"),
		stalls("does not pass a name that is no object name", "my_app", `"my_app" is not a valid name`),
		stalls("does not pass a name in two spellings", "Web", `"apps/Web" gives the artifact name "web" too`),
		{Name: "accepts capital letters", Files: withFolder("Sample")},
		{Name: "accepts a dot", Files: withFolder("shop.v2")},
		{Name: "accepts a folder below a match", Files: withFolder("web/_docs")},
		{
			Name:  "accepts a folder that the source leaves out",
			Files: withFolder("_template").With(Files{".sourceignore": "/apps/_template/\n"}),
		},
	})
}
