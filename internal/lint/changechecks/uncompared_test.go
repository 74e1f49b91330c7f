package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestFailingRenders(t *testing.T) {
	claim := Claim("data, namespace: web", "1Gi", "")
	expectExactly(t, map[string]outcome{
		"render breaks":   {Flux(claim+`<<|{{ fail "no" }}>>`, ""), "error RenderFailed", ""},
		"render is fixed": {Flux(claim+`<<{{ fail "no" }}|>>`, ""), "warning NotCompared", ""},
		"build breaks":    {Flux(claim, "").With(Files{"apps/kustomization.yaml": "resources: [web.yaml<<|, gone.yaml>>]\n"}), "error ManifestInvalid", ""},
	})
}

func TestABaseThatDoesNotBuild(t *testing.T) {
	const badPatch = "\npatches: [{patch: '{apiVersion: v1, kind: Secret, metadata: {name: gone}}'}]"
	overlay := func(kustomization string) Files {
		return fluxApps("prune: true", "").With(Files{"apps/kustomization.yaml": kustomization, "apps/claim.yaml": dataClaim("")})
	}
	deleted := func(spec string) Files {
		return overlay(removed("resources: [claim.yaml]" + badPatch)).With(Files{"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", spec))})
	}
	const notCompared = `base revision does not build.*\[NotCompared\]`
	for name, v := range map[string]verdict{
		"repaired":             {overlay("resources: [all.yaml<<, claim.yaml|>>]" + removed(badPatch)), 2, notCompared, ""},
		"missing file dropped": {overlay("resources: [all.yaml<<, gone.yaml|>>]"), 2, notCompared, ""},
		"edited, not repaired": {overlay("resources: [all.yaml<<, claim.yaml|>>]" + badPatch), 2, "neither revision builds", ""},
		"edit elsewhere":       {overlay("resources: [all.yaml]" + badPatch).With(Files{"clusters/prod/more.yaml": added(filler("more"))}), 0, "", anyFinding},
		"the rest is compared": {overlay("resources: [all.yaml, gone.yaml]").With(Files{"apps/all.yaml": filler("<<a|b>>")}), 0, "", anyFinding},
		"deleted":              {deleted("prune: true"), 2, notCompared, ""},
		"removed, unapplied":   {fluxApps("prune: true", "").With(Files{"attic/kustomization.yaml": removed("resources: [gone.yaml]")}), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}
