package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

// The law: an owner whose build fails prunes nothing, so the failure is reported and no loss.
func TestAFailedBuildDeletesNothing(t *testing.T) {
	const invalid = "error ManifestInvalid"
	claim, listed := dataClaim(""), Files{"apps/kustomization.yaml": "resources: [all.yaml]"}
	withoutVersion := func(manifest string) string {
		return strings.Replace(manifest, "apiVersion: v1\n", removed("apiVersion: v1\n"), 1)
	}
	variables := func(reference string) Files {
		return fluxApps("prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: env"+reference+"}]}", Claim("'${env:=dev}', namespace: web", "1Gi", "")).
			With(Files{"clusters/prod/env.yaml": removed(Object("v1", "ConfigMap", "env, namespace: flux-system", "data: {env: prod}"))})
	}
	expectOfChanges(t, map[string]expectation{
		"a claim without apiVersion": {fluxApps("prune: true", withoutVersion(claim)).With(listed), invalid, "apiVersion: must be set"},
		"another kind":               {fluxApps("prune: true", claim+withoutVersion(filler("a"))).With(listed), invalid, ""},
		"under Argo CD":              {Synced(filler("a")+withoutVersion(claim), ""), invalid, ""},
		"a new list with a missing file": {
			fluxApps("prune: true", claim).With(Files{"apps/kustomization.yaml": added("resources: [gone.yaml]")}), invalid, "not found",
		},
		"a moved file that is still listed": {
			Layers("", "", "", "").With(Files{"a/kustomization.yaml": "resources: [all.yaml, claim.yaml]", "<<a|b>>/claim.yaml": claim}), invalid, "not found",
		},
		"required variables are gone": {variables(""), "warning DataLoss, error ReferenceMissing", "unless the removal of ConfigMap flux-system/env stops"},
		"optional variables are gone": {variables(", optional: true"), lost, ""},
	})
}
