package changes_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A gap that the base already has blocks no other change. An edit inside the gap must not pass as if it had no effect.
func TestAnEditOfAPartThatNeitherRevisionChecksDoesNotPass(t *testing.T) {
	editedLockedFile := "\x00GITCRYPT\x00" + Changed("a", "b")
	renamedClaim := Claim{Name: Changed("pages", "files"), Namespace: "web"}.YAML()

	tests := []Case{
		{
			Name:         "a locked manifest",
			Files:        FluxCluster(Files{"apps/secret.yaml": editedLockedFile}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name: "a locked values file",
			Files: WebChart(ConfigMap{Data: "a: b"}.YAML()).With(Files{
				"web.yaml": Application{
					Name:   "web",
					Path:   "charts/web",
					Source: "helm: {valueFiles: [secret.yaml]}",
					Spec:   AutomatedPrune,
				}.YAML(),
				"charts/web/secret.yaml": editedLockedFile,
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name: "an unknown kind of Flux",
			Files: FluxCluster(Files{
				"apps/a.yaml": Object{
					APIVersion: "source.toolkit.fluxcd.io/v1",
					Kind:       "Mirror",
					Name:       "a",
					Namespace:  "web",
					Body:       "spec: {url: " + Changed("a", "b") + "}",
				}.YAML(),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning KindUnknown"},
		},
		{
			Name: "a file that is too large",
			Files: FluxCluster(Files{
				"apps/kustomization.yaml": "resources: [all.yaml]",
				"apps/all.yaml":           renamedClaim + "# " + strings.Repeat("x", 16<<20),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name: "the input of a Kustomize plugin",
			Files: FluxCluster(Files{
				"apps/kustomization.yaml": "generators: [plugin.yaml]",
				"apps/plugin.yaml": Object{
					APIVersion: "example.com/v1",
					Kind:       "Claims",
					Name:       "claims",
					Body:       "file: claims.txt",
				}.YAML(),
				"apps/claims.txt": Changed("pages", "files"),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name: "a patch of a remote file",
			Files: FluxCluster(Files{
				"apps/kustomization.yaml": "{resources: ['https://example.com/all.yaml'], " +
					"patches: [{path: patch.yaml}]}",
				"apps/patch.yaml": Claim{Name: "pages", Size: Changed("2Gi", "1Gi")}.YAML(),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name: "a patch of a chart that is not available",
			Files: Files{
				"web.yaml": pruningApplication("web", "apps"),
				"apps/kustomization.yaml": "helmCharts: [{name: wiki, " +
					"repo: 'https://charts.example.com', version: 1.0.0}]\n" +
					"patches: [{path: patch.yaml}]",
				"apps/patch.yaml": Claim{Name: "pages", Size: Changed("2Gi", "1Gi")}.YAML(),
			},
			WantExitCode: 2,
			WantFindings: []string{"warning ChartPending"},
		},
		{
			Name: "a folder whose path has a variable",
			Files: Files{
				"clusters/prod/sync.yaml": FluxBootstrap("prod") + pruningKustomization("apps", "'./apps/${STAGE}'"),
				"apps/prod/claim.yaml":    renamedClaim,
			},
			WantExitCode: 2,
			WantFindings: []string{"warning DataLoss", "warning NotBuilt"},
		},
		{
			Name: "a folder with other YAML",
			Files: FluxCluster(Files{
				"apps/notes.yaml": "owner: web",
				"apps/claim.yaml": renamedClaim,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "warning NotCompared"},
		},
		{
			Name: "a build that fails",
			Files: FluxCluster(Files{
				"apps/kustomization.yaml": "{resources: [claim.yaml], patches: [{path: patch.yaml}]}",
				"apps/patch.yaml":         ConfigMap{Data: "a: b"}.YAML(),
				"apps/claim.yaml":         renamedClaim,
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning DataLoss", "warning NotCompared"},
		},
		{
			Name: "a chart below a build that fails",
			Files: FluxRelease{Template: renamedClaim, WithNamespace: true}.Files().With(Files{
				"apps/kustomization.yaml": "{resources: [web.yaml], patches: [{path: patch.yaml}]}",
				"apps/patch.yaml":         ConfigMap{Data: "a: b"}.YAML(),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared", "warning DataLoss"},
		},
		{
			Name: "a chart whose path has a variable",
			Files: WebChart(renamedClaim).With(Files{
				"clusters/prod/sync.yaml": FluxBootstrap("prod") +
					Kustomization{
						Name: "apps",
						Path: "./apps",
						Spec: "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: vars}]}",
					}.YAML(),
				"apps/web.yaml": strings.Replace(
					HelmRelease{Name: "web"}.YAML(),
					"./charts/web",
					"'./charts/${APP}'",
					1,
				),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning ChartPending"},
		},
		{
			Name: "a chart that needs lookup",
			Files: FluxRelease{
				Template:      `{{ (lookup "v1" "Secret" "web" "db").data.key | b64dec }}` + "\n" + renamedClaim,
				WithNamespace: true,
			}.Files(),
			WantExitCode: 2,
			WantFindings: []string{"warning RenderSkipped"},
		},
		{
			Name: "a chart that needs unknown values",
			Files: FluxRelease{
				Template:      `# {{ required "set it" .Values.key }}` + "\n" + renamedClaim,
				Spec:          "valuesFrom: [{kind: Secret, name: values}]",
				WithNamespace: true,
			}.Files(),
			WantExitCode: 2,
			WantFindings: []string{"warning RenderFailed"},
		},
		{
			Name: "a chart of a helmfile",
			Files: WebChart(renamedClaim).With(Files{
				"helmfile.yaml": "releases:\n  - name: web\n    chart: ./charts/web\n",
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
	}
	for i := range tests {
		tests[i].WantNoMatch = "without a visible effect"
	}

	RunCases(t, tests)
}

// The variable could name any folder, which must not make every edit of the repository unchecked.
func TestAPathThatIsOnlyAVariableBlocksNoOtherEdit(t *testing.T) {
	t.Parallel()

	Case{
		Files: Files{
			"clusters/prod/sync.yaml": FluxBootstrap("prod") + pruningKustomization("apps", "'${FOLDER}'"),
			"scripts/deploy.sh":       "echo " + Changed("old", "new"),
		},
		WantExitCode: cli.ExitOK,
	}.Check(t)
}
