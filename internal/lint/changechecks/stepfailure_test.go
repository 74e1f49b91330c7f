package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestStepsThatFail(t *testing.T) {
	named := Claim("'<<prod|${ENV:=dev}>>', namespace: web", "1Gi", "")
	namespaceMoves := func(written string) Files {
		return fluxApps("prune: true<<|, targetNamespace: web>>", Claim("data"+written, "1Gi", "")).With(Files{
			"apps/kustomization.yaml": "resources: [all.yaml]\n<<namespace: web|>>",
		})
	}
	runStepCases(t, map[string]outcome{
		"variable is not replaced":  {fluxApps("prune: true<<|, postBuild: {substitute: {ENV: prod}}>>", named), "", ""},
		"no namespace in the step":  {namespaceMoves(""), "", ""},
		"unknown namespace in step": {namespaceMoves(", namespace: other"), atRisk, `"other" does not exist`},
	})
}
