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
		"a hook of the new release": {handedOver("", "").With(Chart(onlyIf(".Values.claim", Claim("data", "1Gi", "")) +
			onlyIf("not .Values.claim", Claim("data"+HelmHook("pre-rollback", "0"), "1Gi", "")))), lost, "replaces that release"},
		"of a file that nothing applies": {Flux(onlyIf(".Values.claim", Claim("data", "1Gi", "")), "").With(Files{
			"apps/web.yaml": filler("a"), "old/web.yaml": HelmRelease("web", "values: {claim: true}"), "old/next.yaml": added(HelmRelease("next", "releaseName: web")),
		}), "", ""},
		"a name that is not known": {handedOver("", "").With(Files{
			"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: names}]}"),
			"apps/web.yaml":           HelmRelease("web", "suspend: true\n  storageNamespace: ${ns}\n  values: {claim: true}"),
			"apps/next.yaml":          added(HelmRelease("next", "releaseName: web\n  storageNamespace: ${ns}")),
		}), "", ""},
		"by one that does not render": {handedOver("", "values: {fails: true}").With(Files{"charts/web/templates/fail.yaml": onlyIf(".Values.fails", `{{ fail "no" }}`)}), "", "RenderFailed"},
		"shared before":               {handedOver("", "").With(Files{"apps/a.yaml": HelmRelease("a", "releaseName: web\n  values: {a: <<1|2>>}"), "apps/next.yaml": ""}), "", ""},
		"by the default name": {handedOver("", "").With(Files{
			"apps/web.yaml": HelmRelease("web", "suspend: true\n  releaseName: next\n  values: {claim: true}"), "apps/next.yaml": added(HelmRelease("next", "")),
		}), lost, "apps/next.yaml:3"},
	})
}
