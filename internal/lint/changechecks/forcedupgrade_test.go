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
