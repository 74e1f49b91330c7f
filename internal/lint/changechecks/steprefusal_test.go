package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestRefusalAfterAStep(t *testing.T) {
	runStepCases(t, map[string]outcome{
		"created with a default": {fluxApps("prune: true, postBuild: {substitute: {A: b<<|, CLASS: fast>>}}",
			added(Claim("data, namespace: web", "1Gi", "storageClassName: '${CLASS:=slow}'"))), "warning UpdateRefused", "spec.postBuild.substitute first"},
	})
}
