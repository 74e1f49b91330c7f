package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// prod does not set ${role}, so the warning advises to escape it. That would break a cluster which does set it.
func TestAVariableThatAnotherClusterMaySetIsEscapedWithACaveat(t *testing.T) {
	files := fluxCluster("prod", "postBuild: {substitute: {x: z}}").with(repoFiles{
		"apps/a.yaml": namespacedConfigMap("a") + "data: {a: 'is ${role}'}\n",
	})

	files.expectRun(t, "validate .", cli.ExitOK, matches("to keep the text"))

	withUnknownVariables := fluxCluster("test", "postBuild: {substituteFrom: [{kind: Secret, name: outside}]}")
	files.with(withUnknownVariables).expectRun(t, "validate .", cli.ExitOK,
		matches("to keep the text, unless another Kustomization sets it"),
	)
}
