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

func TestWhatATakeoverKeeps(t *testing.T) {
	handedOver := func(metadata, spec string) Files {
		return Flux(onlyIf(".Values.claim", Claim("data"+metadata, "1Gi", "")), "suspend: true\n  values: {claim: true}").With(Files{
			"apps/next.yaml": added(HelmRelease("next", "releaseName: web\n  "+spec)),
		})
	}
	runStepCases(t, map[string]outcome{
		"rendered by both": {handedOver("", "values: {claim: true}"), "", ""},
		"marked":           {handedOver(keep, ""), "", ""},
		"suspended":        {handedOver("", "suspend: true"), "", ""},
		"unknown values":   {handedOver("", "valuesFrom: [{kind: Secret, name: more}]"), atRisk, "Secret more"},
	})
}
