package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The new HelmRelease next upgrades the Helm release web without the value that renders its claim. Both HelmReleases
// have the same release name, so Helm treats them as one release and deletes the claim.
func TestATakeoverThatDoesNotRenderTheClaimIsDataLoss(t *testing.T) {
	t.Parallel()

	claim := Claim{Name: "data"}.YAML()

	Case{
		Files: FluxRelease{
			Template: renderedIf(".Values.claim", claim),
			Spec:     "suspend: true\n  values: {claim: true}",
		}.Files().With(Files{"apps/next.yaml": Added(HelmRelease{Name: "next", Spec: "releaseName: web"}.YAML())}),
		WantExitCode: 1,
		WantFindings: []string{"error DataLoss"},
		WantOutput:   "apps/next.yaml:7", // The line of releaseName.
	}.Check(t)
}

// The new HelmRelease next takes the Helm release of the suspended HelmRelease web, which renders a claim.
func TestATakeoverLosesAClaimOnlyIfItsUpgradeDeletesIt(t *testing.T) {
	type change struct{ claimMetadata, nextSpec string }
	takeOver := func(c change) Files {
		return FluxRelease{
			Template: renderedIf(".Values.claim", Claim{Name: "data", Metadata: c.claimMetadata}.YAML()),
			Spec:     "suspend: true\n  values: {claim: true}",
		}.Files().With(Files{
			"apps/next.yaml": Added(HelmRelease{Name: "next", Spec: "releaseName: web\n  " + c.nextSpec}.YAML()),
		})
	}

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name:         "reports no loss if both render the claim",
			Files:        takeOver(change{nextSpec: "values: {claim: true}"}),
			WantFindings: []string{"warning OwnerConflict"},
		},
		{
			Name:  "accepts a claim with the keep policy",
			Files: takeOver(change{claimMetadata: annotations(helmKeepPolicy)}),
		},
		{
			Name:  "accepts a new HelmRelease that is suspended",
			Files: takeOver(change{nextSpec: "suspend: true"}),
		},
		{
			Name:         "refuses the change if the new values are unknown",
			Files:        takeOver(change{nextSpec: "valuesFrom: [{kind: Secret, name: more}]"}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless the values of Secret more prevent it",
		},
		{
			Name: "refuses the change if the claim becomes a hook",
			Files: takeOver(change{}).With(
				WebChart(
					renderedIf(".Values.claim", Claim{Name: "data"}.YAML()) +
						renderedIf("not .Values.claim", Claim{
							Name:        "data",
							Annotations: helmHook("pre-rollback"),
						}.YAML()),
				),
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "has the release name of HelmRelease web/web, and replaces that release",
		},
		{
			Name: "reports no loss in files that nothing applies",
			Files: FluxRelease{
				Template: renderedIf(".Values.claim", Claim{Name: "data"}.YAML()),
			}.Files().With(Files{
				"apps/web.yaml": EmptyConfigMap("a"),
				"old/web.yaml":  HelmRelease{Name: "web", Spec: "values: {claim: true}"}.YAML(),
				"old/next.yaml": Added(HelmRelease{Name: "next", Spec: "releaseName: web"}.YAML()),
			}),
			WantFindings: []string{"warning OwnerConflict"},
		},
		{
			Name: "accepts a storage namespace that is unknown",
			Files: takeOver(change{}).With(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: names}]}",
				}.YAML(),
				"apps/web.yaml": HelmRelease{
					Name: "web",
					Spec: "suspend: true\n  storageNamespace: ${ns}\n  values: {claim: true}",
				}.YAML(),
				"apps/next.yaml": Added(HelmRelease{
					Name: "next",
					Spec: "releaseName: web\n  storageNamespace: ${ns}",
				}.YAML()),
			}),
		},
		{
			Name: "reports no loss if the new HelmRelease does not render",
			Files: takeOver(change{nextSpec: "values: {fails: true}"}).With(Files{
				"charts/web/templates/fail.yaml": renderedIf(".Values.fails", `{{ fail "no" }}`),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error RenderFailed"},
		},
		{
			Name: "accepts a release that was already shared",
			Files: takeOver(change{}).With(Files{
				"apps/a.yaml": HelmRelease{
					Name: "a",
					Spec: "releaseName: web\n  values: {a: " + Changed("1", "2") + "}",
				}.YAML(),
				"apps/next.yaml": "",
			}),
		},
		{
			Name: "refuses a takeover by the default release name",
			Files: takeOver(change{}).With(Files{
				"apps/web.yaml": HelmRelease{
					Name: "web",
					Spec: "suspend: true\n  releaseName: next\n  values: {claim: true}",
				}.YAML(),
				"apps/next.yaml": Added(HelmRelease{Name: "next"}.YAML()),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "apps/next.yaml:3", // The line of the HelmRelease's name.
		},
	})
}
