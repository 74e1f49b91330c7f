package changes_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// lockedContent is how a file looks in a checkout in which git-crypt is locked.
const lockedContent = "\x00GITCRYPT\x00\x8f\xfe\x01"

// A locked file is not malformed. The run says that it is not checked, and how to unlock it.
func TestAFileThatGitCryptLocksIsNotChecked(t *testing.T) {
	overlay := func(kustomization, lockedFile string) Files {
		return Files{
			"app.yaml":               Application{Name: "web", Path: "web"}.YAML(),
			"web/kustomization.yaml": kustomization,
			"web/" + lockedFile:      lockedContent,
		}
	}

	tests := []struct {
		name  string
		files Files
	}{
		{
			name:  "a resource",
			files: overlay("resources: [secret.yaml]\n", "secret.yaml"),
		},
		{
			name:  "a patch",
			files: overlay("patches: [{path: secret.yaml}]\n", "secret.yaml"),
		},
		{
			name:  "an env file",
			files: overlay("secretGenerator: [{name: web, envs: [secret.env]}]\n", "secret.env"),
		},
		{
			name: "a plain file",
			files: Files{
				"app.yaml":        Application{Name: "web", Path: "web"}.YAML(),
				"web/secret.yaml": lockedContent,
			},
		},
		{
			name: "a values file",
			files: WebChart(ConfigMap{}.YAML()).With(Files{
				"app.yaml": Application{
					Name:   "web",
					Path:   "charts/web",
					Source: "helm: {valueFiles: [secret.yaml]}",
				}.YAML(),
				"charts/web/secret.yaml": lockedContent,
			}),
		},
		{
			name:  "a file of Flux",
			files: FluxCluster(Files{"apps/secret.yaml": lockedContent}),
		},
		{
			name: "the defaults of a chart",
			files: ArgoRelease{Template: ConfigMap{}.YAML(), Name: "web"}.Files().With(Files{
				"charts/web/values.yaml": lockedContent,
			}),
		},
		{
			name: "a template",
			files: ArgoRelease{Template: ConfigMap{}.YAML(), Name: "web"}.Files().With(Files{
				"charts/web/templates/secret.yaml": lockedContent,
			}),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)

			output, exitCode := runWithoutBase(t, tt.files, "validate", ".")

			g.Expect(exitCode).To(Equal(cli.ExitFailure), output)
			g.Expect(output).NotTo(ContainSubstring("error:"))
			g.Expect(output).To(ContainSubstring("is encrypted with git-crypt; run git-crypt unlock"))
		})
	}
}

// The rest of a build with a locked resource is still compared.
func TestRemovingAClaimBesideALockedFileIsRefused(t *testing.T) {
	t.Parallel()

	Case{
		Files: FluxCluster(Files{
			"apps/kustomization.yaml": "resources: [secret.yaml" + Removed(", claim.yaml") + "]\n",
			"apps/secret.yaml":        lockedContent,
			"apps/claim.yaml":         Removed(pgClaim()),
		}),
		WantExitCode: 1,
		WantFindings: []string{"error DataLoss", "warning NotBuilt"},
		WantNoMatch:  "No changes",
	}.Check(t)
}

// A failure is put down to git-crypt only if the locked file causes it.
func TestALockedFileHidesNoOtherError(t *testing.T) {
	runCasesWithoutBase(t, []Case{
		{
			Name: "refuses a broken template that is named like the locked file",
			Files: ArgoRelease{Template: "{{ nope }}", Name: "web"}.Files().With(Files{
				"charts/web/all.yaml": lockedContent,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error RenderFailed"},
		},
		{
			Name: "refuses an env file that is not UTF-8",
			Files: Files{
				"app.yaml":               Application{Name: "web", Path: "web"}.YAML(),
				"web/key":                lockedContent,
				"web/kustomization.yaml": "secretGenerator: [{name: web, files: [key], envs: [latin.env]}]\n",
				"web/latin.env":          "A=\xe4\n",
			},
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
		},
	})
}
