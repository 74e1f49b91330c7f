package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestTakeover(t *testing.T) {
	const loss = "error DataLoss"
	claim := Claim("data", "1Gi", "")
	expectOutcomes(t, map[string]outcome{
		"release handed over": {Flux(onlyIf(".Values.claim", claim), "suspend: true\n  values: {claim: true}").With(Files{
			"apps/next.yaml": "<<|" + HelmRelease("next", "releaseName: web") + ">>",
		}), loss, "apps/next.yaml:7"},
	})
}
