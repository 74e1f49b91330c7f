package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Some objects stay in the cluster although their manifest or their release goes away.
func TestObjectsThatAreNeverDeletedAreNoDataLoss(t *testing.T) {
	RunCases(t, []Case{
		{
			// The API server refuses to delete it.
			Name:  "accepts the removal of the Namespace default",
			Files: FluxApps{Spec: "prune: true", Manifests: Removed(Namespace("default"))}.Files(),
		},
		{
			Name: "refuses the removal of a claim that is merely named default",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: Removed(Claim{Name: "default", Namespace: "web"}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts a removed hook, which Argo CD does not prune",
			Files: ArgoApps{
				Manifests: EmptyConfigMap("a") + Removed(annotatedClaim("helm.sh/hook: pre-install")),
			}.Files(),
		},
		{
			Name:  "accepts a reinstall of a release whose claim has the keep policy",
			Files: FluxRelease{Template: annotatedClaim(helmKeepPolicy), Spec: Added("releaseName: shop")}.Files(),
		},
		{
			// Argo CD only renders the chart, so it has no release to uninstall.
			Name: "accepts a new release name in Argo CD",
			Files: ArgoRelease{Template: dataClaim, Spec: AutomatedPrune}.Files().With(Files{
				"apps/web.yaml": Application{
					Name:   "web",
					Path:   "charts/web",
					Source: Added("helm: {releaseName: shop}"),
					Spec:   AutomatedPrune,
				}.YAML(),
			}),
		},
	})
}
