package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A Kustomization may apply the new files before it gets its new spec. That loses no data if the apply fails.
func TestAnOldSpecThatFailsOnTheNewFilesPrunesNothing(t *testing.T) {
	// The namespace web moves from kustomization.yaml to spec.targetNamespace. In between, neither sets it.
	moveNamespaceToSpec := func(claim string) Files {
		return FluxApps{Spec: "prune: true" + Added(", targetNamespace: web"), Manifests: claim}.Files().With(Files{
			"apps/kustomization.yaml": "resources: [all.yaml]\n" + Removed("namespace: web"),
		})
	}

	RunCases(t, []Case{
		{
			// Without postBuild nothing is substituted, and the API server refuses the literal name.
			Name: "accepts the change if the old spec leaves a variable in the claim's name",
			Files: FluxApps{
				Spec:      "prune: true" + Added(", postBuild: {substitute: {ENV: prod}}"),
				Manifests: Claim{Name: "'" + Changed("prod", "${ENV:=dev}") + "'", Namespace: "web"}.YAML(),
			}.Files(),
		},
		{
			Name:  "accepts the change if the old spec leaves the claim without a namespace",
			Files: moveNamespaceToSpec(Claim{Name: "data"}.YAML()),
		},
		{
			Name:         "refuses the change if the old spec puts the claim in a namespace that may not exist",
			Files:        moveNamespaceToSpec(Claim{Name: "data", Namespace: "other"}.YAML()),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   `"other" does not exist`,
		},
	})
}
