package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A forced client-side upgrade replaces each object, which would clear the immutable volumeName of a bound claim.
func TestAForcedUpgradeOfAClaimFailsUnlessItIsServerSide(t *testing.T) {
	changedValues := "values: {a: " + Changed("1", "2") + "}" // Starts an upgrade, though no template needs the value.
	claim := Claim{Name: "data"}.YAML()

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "refuses a client-side upgrade",
			Files: FluxRelease{
				Template: claim,
				Spec:     "upgrade: {force: true, serverSideApply: disabled}\n  " + changedValues,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "spec.volumeName: spec.upgrade.force would remove it from the bound claim",
		},
		{
			Name: "accepts a server-side upgrade",
			Files: FluxRelease{
				Template: claim,
				Spec:     "upgrade: {force: true, serverSideApply: enabled}\n  " + changedValues,
			}.Files(),
		},
	})
}

// Force does no harm to objects that can be replaced, or that the upgrade creates.
func TestAForcedUpgradeIsNotRefusedUnlessItSurelyReplacesAClaim(t *testing.T) {
	const forcedClientSide = "upgrade: {force: true, serverSideApply: disabled}"
	changedValues := "\n  values: {a: " + Changed("1", "2") + "}"

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name:  "accepts a ConfigMap",
			Files: FluxRelease{Template: EmptyConfigMap("a"), Spec: forcedClientSide + changedValues}.Files(),
		},
		{
			Name:  "accepts a new claim",
			Files: FluxRelease{Template: Added(dataClaim), Spec: forcedClientSide + changedValues}.Files(),
		},
		{
			Name: "accepts a hook",
			Files: FluxRelease{
				Template: job{Name: "j", Annotations: "helm.sh/hook: pre-upgrade"}.YAML(),
				Spec:     forcedClientSide + changedValues,
			}.Files(),
		},
		{
			Name:         "warns of a claim if the apply method is unknown",
			Files:        FluxRelease{Template: dataClaim, Spec: "upgrade: {force: true}" + changedValues}.Files(),
			WantFindings: []string{"warning UpdateRefused"},
			WantOutput:   "unless Flux upgrades the release server-side",
		},
		{
			Name: "accepts an edit that starts no upgrade",
			Files: FluxRelease{
				Template: dataClaim,
				Spec:     forcedClientSide + "\n  timeout: " + Changed("1m", "2m"),
			}.Files(),
		},
	})
}
