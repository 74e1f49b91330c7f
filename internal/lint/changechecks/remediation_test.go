package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// With strategy: uninstall, Flux uninstalls a release whose upgrade fails, which deletes its claims. Where an upgrade
// fails here, it is because the selector of a Deployment is immutable.
func TestRemediationByUninstallTurnsARefusedUpdateIntoDataLoss(t *testing.T) {
	claim := Claim{Name: "data"}.YAML()
	changedSelector := Workload{Kind: "Deployment", Name: "web", AppLabel: Changed("a", "b"), Image: "a"}.YAML()
	remediation := func(settings string) string {
		return "upgrade: {remediation: {" + settings + "}}"
	}

	RunCases(t, []Case{
		{
			Name: "reports no loss without retries, as nothing is remediated",
			Files: FluxRelease{
				Template: claim + changedSelector,
				Spec:     remediation("strategy: uninstall"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "only warns if the claim is kept, as the reinstall gets the update through",
			Files: FluxRelease{
				Template: Claim{Name: "data", Annotations: helmKeepPolicy}.YAML() + changedSelector,
				Spec:     remediation("strategy: uninstall, retries: 1"),
			}.Files(),
			WantFindings: []string{"warning UpdateRefused"},
			WantOutput:   "Flux then uninstalls the release and installs it again",
		},
		{
			Name: "reports the loss if the last failure is remediated",
			Files: FluxRelease{
				Template: claim + changedSelector,
				Spec:     remediation("strategy: uninstall, remediateLastFailure: true"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error UpdateRefused"},
		},
		{
			Name: "warns of a switch to the uninstall strategy",
			Files: FluxRelease{
				Template: claim,
				Spec:     remediation("strategy: " + Changed("rollback", "uninstall") + ", retries: 1"),
			}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "apps/web.yaml:7", // The line of the strategy.
		},
	})
}

// Remediation excuses a failure only if installing the release again gets past it.
func TestAnErrorThatRemediationCannotCureStaysAnError(t *testing.T) {
	const invalidRestartPolicy = "never" // The valid spelling is Never.
	crdWithChangedScope := diskCRDWithScope(Changed("Namespaced", "Cluster"))
	newInvalidJob := Added(job{Name: "j", RestartPolicy: invalidRestartPolicy}.YAML())

	RunCases(t, []Case{
		{
			Name: "refuses an invalid object, which fails the reinstall too",
			Files: FluxRelease{
				Template: newInvalidJob + EmptyConfigMap("a"),
				Spec:     "upgrade: {remediation: {strategy: uninstall, retries: 1}}",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error ObjectInvalid"},
			WantMatch:    "error: .*ObjectInvalid",
		},
		{
			Name: "refuses a changed selector if the remediation is a rollback",
			Files: FluxRelease{
				Template: Workload{Kind: "Deployment", Name: "web", AppLabel: Changed("a", "b"), Image: "a"}.YAML(),
				Spec:     "upgrade: {remediation: {retries: 1}}",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "refuses a changed CRD scope, as an uninstall keeps the CRDs",
			Files: FluxRelease{
				Template: EmptyConfigMap("a"),
				Spec:     "upgrade: {crds: CreateReplace, remediation: {strategy: uninstall, retries: 1}}",
			}.Files().With(Files{"charts/web/crds/a.yaml": crdWithChangedScope}),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
	})
}
