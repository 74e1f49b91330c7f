package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestForcedUpgrades(t *testing.T) {
	const (
		changed = "values: {a: <<1|2>>}"
		refused = "error UpdateRefused"
	)
	claim := Claim("data", "1Gi", "")
	expectOutcomes(t, map[string]outcome{
		"force, client-side": {Flux(claim, "upgrade: {force: true, serverSideApply: disabled}\n  "+changed), refused, "volumeName"},
		"force, server-side": {Flux(claim, "upgrade: {force: true, serverSideApply: enabled}\n  "+changed), "", ""},
	})
}

func TestWhatAForcedUpgradeAccepts(t *testing.T) {
	const changed, clientSide = "\n  values: {a: <<1|2>>}", "upgrade: {force: true, serverSideApply: disabled}"
	runStepCases(t, map[string]outcome{
		"ConfigMap":    {Flux(filler("a"), clientSide+changed), "", ""},
		"new claim":    {Flux(added(dataClaim("")), clientSide+changed), "", ""},
		"hook":         {Flux(fixedJob("j"+annotations("helm.sh/hook: pre-upgrade")), clientSide+changed), "", ""},
		"unknown Flux": {Flux(dataClaim(""), "upgrade: {force: true}"+changed), "warning UpdateRefused", "server-side"},
		"no upgrade":   {Flux(dataClaim(""), clientSide+"\n  timeout: <<1m|2m>>"), "", ""},
	})
}
