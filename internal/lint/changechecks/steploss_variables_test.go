package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// While the variable ENV is in neither ConfigMap, the claim gets its default name, and Flux prunes the real one. The
// Kustomizations a and b each apply one ConfigMap, in any order. A third one, apps, reads both and applies the claim.
func TestAVariableThatMovesBetweenOwnersMustNeverBeMissing(t *testing.T) {
	const readsBoth = "postBuild: {substituteFrom: [{kind: ConfigMap, name: one}, {kind: ConfigMap, name: two}]}"
	variablesIn := func(name, entry string) string {
		return ConfigMap{Name: name, Namespace: "flux-system", Data: "UNUSED: x, " + entry}.YAML()
	}
	moveVariableFromAToB := func(readerSpec string) Files {
		return TwoKustomizations{
			ManifestsA: variablesIn("one", Removed("ENV: prod")),
			ManifestsB: variablesIn("two", Added("ENV: prod")),
		}.Files().With(Files{
			"apps/all.yaml": Claim{Name: "'${ENV:=dev}'", Namespace: "web"}.YAML(),
			"clusters/prod/web.yaml": Kustomization{
				Name: "apps",
				Path: "./apps",
				Spec: "prune: true, " + readsBoth + ", " + readerSpec,
			}.YAML(),
		})
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a move between unrelated Kustomizations",
			Files:        moveVariableFromAToB(""),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts a move if the reader waits for the new place",
			Files: moveVariableFromAToB("dependsOn: [{name: b}]"),
		},
	})
}
