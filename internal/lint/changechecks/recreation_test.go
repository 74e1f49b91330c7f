package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Helm deletes a hook before it runs it again, and deletes an object whose name has changed.
func TestAClaimThatHelmRecreatesIsDataLoss(t *testing.T) {
	const installAndUpgradeHook = "helm.sh/hook: 'pre-install,pre-upgrade'"
	changedValues := "values: {a: " + Changed("1", "2") + "}" // Starts an upgrade, though no template needs the value.
	hookClaim := Claim{Name: "data", Annotations: installAndUpgradeHook}.YAML()
	hookCRD := strings.Replace(
		DiskCRD{Group: "example.com"}.YAML(),
		"disks.example.com",
		"disks.example.com, annotations: {helm.sh/hook: 'pre-install,pre-upgrade'}",
		1,
	)

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "refuses an upgrade of a claim named after the revision",
			Files: FluxRelease{
				Template: Claim{Name: "'data-{{ .Release.Revision }}'"}.YAML(),
				Spec:     changedValues,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "its name differs in every upgrade",
		},
		{
			Name:         "refuses an upgrade of a claim that is a hook",
			Files:        FluxRelease{Template: hookClaim, Spec: changedValues}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "its volume: it is a hook that Helm deletes in every upgrade",
		},
		{
			Name: "refuses a new release name if the claim is an install hook",
			Files: FluxRelease{
				Template: Claim{Name: "data", Annotations: "helm.sh/hook: pre-install"}.YAML(),
				Spec:     Added("releaseName: shop"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is a hook that Helm deletes in an install",
		},
		{
			Name:         "warns of a new claim that is a hook",
			Files:        FluxRelease{Template: Added(hookClaim)}.Files(),
			WantFindings: []string{"warning RecreatedOnSync"},
		},
		{
			Name: "accepts a scratch claim that is deleted after each run",
			Files: FluxRelease{
				Template: Claim{
					Name: "data",
					Annotations: installAndUpgradeHook +
						", helm.sh/hook-delete-policy: 'before-hook-creation,hook-succeeded'",
				}.YAML(),
				Spec: changedValues,
			}.Files(),
		},
		{
			Name:  "accepts an upgrade with hooks disabled",
			Files: FluxRelease{Template: hookClaim, Spec: "upgrade: {disableHooks: true}\n  " + changedValues}.Files(),
		},
		{
			Name: "accepts a CRD that is a hook, which Helm never deletes",
			Files: FluxRelease{
				Template: hookCRD,
				Spec:     changedValues,
			}.Files(),
		},
	})
}

// A commit is no new revision of a chart from a HelmRepository, so the hook does not run again.
func TestACommitDoesNotUpgradeAChartFromAHelmRepository(t *testing.T) {
	toHelmRepository := strings.NewReplacer("./charts/web", "web, version: 1.0.0", "GitRepository", "HelmRepository")

	Case{
		Files: FluxCluster(Files{
			"vendor/web/Chart.yaml":         "apiVersion: v2\nname: web\nversion: 1.0.0\n",
			"vendor/web/templates/all.yaml": annotatedClaim("helm.sh/hook: 'pre-install,pre-upgrade'"),
			"apps/web.yaml":                 toHelmRepository.Replace(HelmRelease{Name: "web"}.YAML()),
			"apps/more.yaml":                EmptyConfigMap(Changed("a", "b")),
		}),
		Flags:       []string{"--charts", "new/vendor"},
		WantOutput:  "1 unchanged",
		WantNoMatch: "DataLoss",
	}.Check(t)
}
