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
			WantMatch:    "ArtifactGenerator flux-system/apps: .*stalls at the folder .*" + problem,
		}
	}

	RunCases(t, []Case{
		stalls("does not pass a name that is no label value", "_template", `"_template" is not a valid label value`),
		stalls("does not pass a name that is too long", strings.Repeat("a", 64), "not a valid label value"),
		stalls("does not pass a name that is no object name", "my_app", `"my_app" is not a valid name`),
		{
			Name:         "does not pass a name in two spellings",
			Files:        withFolder("Mail").With(withFolder("mail")),
			WantExitCode: cli.ExitFailure,
			WantFindings: []string{"warning NotBuilt"},
			WantOutput:   `"apps/Mail" gives the artifact name "mail" too`,
		},
		{Name: "accepts capital letters", Files: withFolder("Sample")},
		{Name: "accepts a dot", Files: withFolder("shop.v2")},
		{Name: "accepts a folder below a match", Files: withFolder("web/_docs")},
		{
			Name:  "accepts a folder that the source leaves out",
			Files: withFolder("_template").With(Files{".sourceignore": "/apps/_template/\n"}),
		},
	})
}

func TestAStalledArtifactGeneratorBlocksNeitherItsCureNorOtherChecks(t *testing.T) {
	const draft = "apps/_template/README.md"
	settings := ConfigMap{Name: "settings", Namespace: "default"}.YAML()
	claim := Claim{Name: "pages", Namespace: "default"}.YAML()
	stalled := Files{
		"clusters/prod/flux-system/gotk-sync.yaml": FluxBootstrap("prod"),
		"clusters/prod/apps.yaml":                  generatorOfApps,
		"apps/web/all.yaml":                        settings,
		draft:                                      "# Draft",
	}
	loss := Files{"apps/web/claim.yaml": Removed(claim)}
	_, web, _ := strings.Cut(generatorOfApps, "---\n")

	RunCases(t, []Case{
		{Name: "accepts the removal of the folder", Files: stalled.With(Files{draft: Removed("# Draft")})},
		{
			Name:  "accepts a new name for the folder",
			Files: stalled.With(Files{draft: Removed("# Draft"), "apps/template/README.md": Added("# Draft")}),
		},
		{
			Name:  "accepts listing the folder in .sourceignore",
			Files: stalled.With(Files{".sourceignore": Added("/apps/_template/\n")}),
		},
		{
			Name:  "accepts the removal of one of two folders",
			Files: stalled.With(Files{"apps/_draft/README.md": Removed("# Draft")}),
		},
		{
			Name: "accepts another application",
			Files: stalled.With(Files{
				"clusters/prod/mail.yaml": Added(strings.ReplaceAll(web, "web", "mail")),
				"apps/mail/all.yaml":      Added(ConfigMap{Name: "mail", Namespace: "default"}.YAML()),
			}),
		},
		{
			Name:         "refuses a loss while the folder stays",
			Files:        stalled.With(loss),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses a loss that comes with the folder",
			Files:        stalled.With(loss).With(Files{draft: Added("# Draft")}),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"error DataLoss", "warning NotBuilt"},
		},
	})
}
