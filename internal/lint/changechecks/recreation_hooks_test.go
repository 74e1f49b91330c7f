package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Helm deletes the existing claim whenever an install or an upgrade runs the hook. FluxRelease has reconcileStrategy:
// Revision, so every commit upgrades it. A new releaseName installs it anew.
func TestAHookClaimIsLostOnlyIfHelmRunsTheHookAgain(t *testing.T) {
	changedValues := "values: {a: " + Changed("1", "2") + "}" // Starts an upgrade, though no template needs the value.
	newReleaseName := Added("releaseName: shop")
	hookClaim := annotatedClaim("helm.sh/hook: 'pre-install,pre-upgrade'")
	deployedByVersion := func(spec string) Files {
		release := withChartVersionStrategy(HelmRelease{Name: "web", Spec: spec}.YAML())
		return FluxRelease{Template: hookClaim}.Files().With(Files{
			"apps/web.yaml":  release,
			"apps/more.yaml": EmptyConfigMap(Changed("a", "b")),
		})
	}

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "refuses an unrelated commit if every revision is deployed",
			Files: FluxRelease{Template: hookClaim}.Files().With(Files{
				"apps/more.yaml": EmptyConfigMap(Changed("a", "b")),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts an unrelated commit if only new versions are deployed",
			Files: deployedByVersion(""),
		},
		{
			Name:         "refuses new values if only new versions are deployed",
			Files:        deployedByVersion(changedValues),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts new values of a suspended release",
			Files: FluxRelease{Template: hookClaim, Spec: "suspend: true\n  " + changedValues}.Files(),
		},
		{
			Name: "refuses an upgrade hook that may never have run",
			Files: FluxRelease{
				Template: annotatedClaim("helm.sh/hook: 'pre-upgrade'"),
				Spec:     changedValues,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless this is the first upgrade of the release",
		},
		{
			Name:         "refuses a claim that becomes a hook",
			Files:        FluxRelease{Template: Changed(dataClaim, hookClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"warning RecreatedOnSync", "error DataLoss"},
		},
		{
			Name: "accepts a reinstall if the hook is deleted only on failure",
			Files: FluxRelease{
				Template: annotatedClaim("helm.sh/hook: 'pre-install', helm.sh/hook-delete-policy: hook-failed"),
				Spec:     newReleaseName,
			}.Files(),
		},
		{
			Name:  "accepts a reinstall if only upgrades run the hook",
			Files: FluxRelease{Template: annotatedClaim("helm.sh/hook: 'pre-upgrade'"), Spec: newReleaseName}.Files(),
		},
		{
			Name:         "refuses a claim with the keep policy that becomes a hook",
			Files:        FluxRelease{Template: Changed(annotatedClaim(helmKeepPolicy), hookClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is a hook that Helm deletes in every upgrade",
		},
		{
			Name: "refuses an install by a renamed HelmRelease",
			Files: FluxRelease{Template: annotatedClaim("helm.sh/hook: 'pre-install'")}.Files().With(Files{
				"apps/web.yaml": HelmRelease{Name: Changed("web", "shop")}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is a hook that Helm deletes in an install",
		},
		{
			Name: "accepts a reinstall if the hook has a random name",
			Files: FluxRelease{
				Template: Claim{Name: "'data-{{ randNumeric 9 }}'", Annotations: "helm.sh/hook: pre-install"}.YAML(),
				Spec:     newReleaseName,
			}.Files(),
		},
		{
			Name: "reports no loss if the base does not render",
			Files: FluxRelease{Template: Removed(`{{ fail "no" }}`) + hookClaim}.Files().With(Files{
				"apps/data.yaml": Removed(annotatedClaim(fluxPruneDisabled)),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared", "warning RecreatedOnSync"},
		},
		{
			Name: "refuses a kept claim that becomes a hook that is deleted on success",
			Files: FluxRelease{
				Template: Changed(
					annotatedClaim(helmKeepPolicy),
					annotatedClaim("helm.sh/hook: 'pre-install', helm.sh/hook-delete-policy: hook-succeeded"),
				),
				Spec: newReleaseName,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is a hook that Helm deletes in an install",
		},
	})
}
