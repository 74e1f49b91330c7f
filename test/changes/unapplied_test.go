package changes_test

import (
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// An error in a leftover still fails the run, so a note says that nothing applies the file and how to exclude it.
func TestAnErrorInAnUnappliedOverlayAdvisesToExcludeIt(t *testing.T) {
	const unappliedNote = "no known Kustomization or Application applies"
	brokenOverlay := Added("resources: [absent.yaml]")
	argo := Files{
		"argo/all.yaml": Application{Name: "root", Path: "argo"}.YAML() + Application{Name: "web", Path: "web"}.YAML(),
		"web/a.yaml":    ConfigMap{}.YAML(),
	}

	RunCases(t, []Case{
		{
			Name:         "names the folder of an unapplied overlay",
			Files:        argo.With(Files{"old/kustomization.yaml": brokenOverlay}),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantMatch:    unappliedNote + `.*: old; .*exclude`,
		},
		{
			Name:         "names the file of an overlay at the top",
			Files:        argo.With(Files{"kustomization.yml": brokenOverlay}),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantMatch:    unappliedNote + `.*: kustomization.yml; .*exclude`,
		},
		{
			Name: "passes once both are excluded as advised",
			Files: argo.With(Files{
				"kustomization.yml":      brokenOverlay,
				"old/kustomization.yaml": brokenOverlay,
				".portcullis.yaml":       "version: 1\nexclude: [kustomization.yml, old]",
			}),
			WantNoMatch: unappliedNote,
		},
		{
			Name:         "has no note for an applied overlay",
			Files:        argo.With(Files{"web/kustomization.yaml": brokenOverlay}),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantOutput:   `absent.yaml`,
			WantNoMatch:  unappliedNote,
		},
		{
			Name: "has no note for the root of Flux",
			Files: FluxCluster(Files{
				"apps/a.yaml":                      ConfigMap{}.YAML(),
				"clusters/prod/kustomization.yaml": "resources: [sync.yaml" + Added(", absent.yaml") + "]",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantOutput:   `absent.yaml`,
			WantNoMatch:  unappliedNote,
		},
		{
			Name: "has no note in a repository without Flux or Argo CD",
			Files: Files{
				"a.yaml":                 ConfigMap{}.YAML(),
				"old/kustomization.yaml": brokenOverlay,
			},
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantOutput:   `absent.yaml`,
			WantNoMatch:  unappliedNote,
		},
		{
			Name:      "names an Application outside the app of apps",
			Files:     argo.With(Files{"legacy/app.yaml": Added(Application{Name: "old", Path: "web"}.YAML())}),
			WantMatch: `checked apart.*: legacy/app.yaml; .*exclude`,
		},
	})
}

// A Jinja template of a kustomization is not YAML. It is always named, but matters only where Flux reads it.
func TestATemplateOfAKustomizationIsAnErrorOnlyIfItIsApplied(t *testing.T) {
	const template = "resources:\n{% if private %}\n- a.yaml\n{% endif %}\n"

	tests := []struct {
		name         string
		folder       string
		wantExitCode int
	}{
		{
			name:         "passes in an unapplied folder",
			folder:       "templates/web",
			wantExitCode: cli.ExitOK,
		},
		{
			name:         "fails in an applied folder",
			folder:       "apps",
			wantExitCode: cli.ExitFaults,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			g := NewWithT(t)
			dir := FluxRelease{}.Files().With(Files{tt.folder + "/kustomization.yaml": template}).Write(t)

			output, exitCode := runIn(t, filepath.Join(dir, "new"), "validate", "--allow-unchecked", ".")

			g.Expect(exitCode).To(Equal(tt.wantExitCode), output)
			g.Expect(output).To(ContainSubstring("kustomization.yaml:2"))
		})
	}
}
