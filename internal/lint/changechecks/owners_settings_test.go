package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Whether a claim is recreated depends on its live options, its hook's delete policy and its name.
func TestAForcedOrHookClaimIsLostOnlyIfTheLiveClaimIsDeleted(t *testing.T) {
	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			// Argo CD also obeys the options of the live object. The class is immutable, so Force recreates the claim.
			Name: "refuses a new class while the live claim still has Force=true",
			Files: ArgoApps{
				Manifests: Claim{
					Name:     "data",
					Metadata: Removed(annotations(syncOptions("Force=true"))),
					Spec:     "storageClassName: " + Changed("a", "b"),
				}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the force setting then deletes it",
		},
		{
			Name: "accepts a claim that becomes a hook that is deleted only on failure",
			Files: ArgoApps{
				Manifests: EmptyConfigMap("a") +
					Claim{
						Name:      "data",
						Namespace: "web",
						Metadata: Added(
							annotations(
								"argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookFailed",
							),
						),
					}.YAML(),
			}.Files(),
		},
		{
			// Helm deletes only an earlier hook of the same name.
			Name: "accepts a hook claim with a new name in each revision",
			Files: FluxRelease{
				Template: Claim{
					Name:        "'data-{{ .Release.Revision }}'",
					Annotations: "helm.sh/hook: 'pre-install,pre-upgrade'",
				}.YAML(),
				Spec: "values: {a: " + Changed("1", "2") + "}",
			}.Files(),
		},
	})
}

// The HelmRelease web renders a claim, and the HelmRelease next does not. If next gets the same releaseName, it
// upgrades that Helm release with its own values, which deletes the claim.
func TestASecondHelmReleaseDeletesDataOnlyIfItTakesOverTheRelease(t *testing.T) {
	uninstallsOnFailure := "upgrade: {remediation: {strategy: uninstall, remediateLastFailure: true}}\n" +
		"  values: {claim: true, a: " + Changed("1", "2") + "}"

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "refuses an existing HelmRelease that takes the release name",
			Files: FluxRelease{
				Template: renderedIf(".Values.claim", dataClaim),
				Spec:     "suspend: true\n  values: {claim: true}",
			}.Files().With(Files{"apps/next.yaml": HelmRelease{Name: "next", Spec: Added("releaseName: web")}.YAML()}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "has the release name of HelmRelease web/web, and replaces that release",
		},
		{
			Name: "refuses a new HelmRelease that takes the name of a removed one",
			Files: FluxRelease{Template: renderedIf(".Values.claim", dataClaim)}.Files().With(Files{
				"apps/web.yaml":  Removed(HelmRelease{Name: "web", Spec: "values: {claim: true}"}.YAML()),
				"apps/next.yaml": Added(HelmRelease{Name: "next", Spec: "releaseName: web"}.YAML()),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "reports no loss if only the other release fails",
			Files: FluxRelease{
				Template: renderedIf(".Values.claim", dataClaim),
				Spec:     uninstallsOnFailure,
			}.Files().With(Files{
				"charts/web/templates/job.yaml": renderedIf(".Values.job", JobWithChangedImage{Name: "j"}.YAML()),
				"apps/next.yaml":                HelmRelease{Name: "next", Spec: "values: {job: true}"}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
	})
}
