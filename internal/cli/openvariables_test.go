package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// prod does not set ${role}, so the warning advises to escape it. That would break a cluster which does set it.
func TestAVariableThatAnotherClusterMaySetIsEscapedWithACaveat(t *testing.T) {
	const adviceToEscape = "to keep the text"
	files := fluxApplyingApps("prod", "postBuild: {substitute: {x: z}}").with(repoFiles{
		"apps/a.yaml": configMapInDefault("a") + "data: {a: 'is ${role}'}\n",
	})

	files.expectRun(t, "validate .", cli.ExitOK, matches(adviceToEscape))

	// A second cluster applies the same folder, with variables from a Secret that is not in Git.
	withUnknownVariables := fluxApplyingApps("test", "postBuild: {substituteFrom: [{kind: Secret, name: outside}]}")
	files.with(withUnknownVariables).expectRun(t, "validate .", cli.ExitOK,
		matches(adviceToEscape+", unless another Kustomization sets it"),
	)
}
