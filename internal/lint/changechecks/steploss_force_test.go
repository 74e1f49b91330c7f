package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The storage class fast moves into a variable. The old spec lacks the variable, and so applies the default class slow.
// Flux may apply the new files before the Kustomization gets its new spec. A claim's class is immutable, so with force
// Flux then deletes and recreates the claim.
func TestAnOldSpecWithForceReplacesAClaimWhoseVariableIsNew(t *testing.T) {
	type settings struct{ force, claimMetadata, newClass string }
	moveClassToVariable := func(s settings) Files {
		return FluxApps{
			Spec: "prune: true, force: " + s.force + ", postBuild: {substitute: {UNUSED: x" +
				Added(", CLASS: "+s.newClass) + "}}",
			Manifests: Claim{
				Name:      "data",
				Namespace: "web",
				Metadata:  s.claimMetadata,
				Spec:      "storageClassName: '" + Changed("fast", "${CLASS:=slow}") + "'",
			}.YAML(),
		}.Files()
	}

	RunCases(t, []Case{
		{
			Name:  "accepts the move without force",
			Files: moveClassToVariable(settings{force: "false", newClass: "fast"}),
		},
		{
			Name:         "refuses the move if the same commit turns force off",
			Files:        moveClassToVariable(settings{force: Changed("true", "false"), newClass: "fast"}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "replaces it by force, because spec cannot be changed",
		},
		{
			Name: "accepts the move if Flux never updates the claim",
			Files: moveClassToVariable(settings{
				force:         "true",
				claimMetadata: annotations(fluxNeverUpdates),
				newClass:      "fast",
			}),
		},
		{
			Name:         "reports one loss if the new spec replaces the claim too",
			Files:        moveClassToVariable(settings{force: "true", newClass: "other"}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the force setting then deletes it",
		},
	})
}

// The finding says what the old spec deletes, or which part of the new spec comes too late.
func TestALossUnderTheOldSpecNamesItsCause(t *testing.T) {
	const valuesPatch = "{target: {kind: HelmRelease}, patch: '- {op: add, path: /spec/values, value: {data: true}}'}"
	pruningTurnedOff := "prune: " + Changed("true", "false")
	appsWithValuesPatch := Kustomization{
		Name: "apps",
		Path: "./apps",
		Spec: "prune: true" + Added(", patches: ["+valuesPatch+"]"),
	}.YAML()

	RunCases(t, []Case{
		{
			Name:         "names a pruned claim",
			Files:        FluxApps{Spec: pruningTurnedOff, Manifests: Removed(dataClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "applies this commit before it gets the change to spec.prune, and deletes it;",
		},
		{
			Name: "names the pruned release of a claim",
			Files: FluxApps{
				Spec:      pruningTurnedOff,
				Manifests: Removed("---\n" + HelmRelease{Name: "web"}.YAML()),
			}.Files().With(WebChart(dataClaim)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   ", and deletes HelmRelease web/web;",
		},
		{
			// Until the patch arrives, the release has no values, and so does not render the claim.
			Name: "names the patch that the values move to",
			Files: FluxRelease{
				Template: EmptyConfigMap("web") + renderedIf(".Values.data", dataClaim),
				Spec:     Removed("values: {data: true}"),
			}.Files().With(Files{"clusters/prod/apps.yaml": appsWithValuesPatch}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "spec.patches: PersistentVolumeClaim web/data is deleted",
		},
		{
			Name: "accepts a claim that a dependency takes over first",
			Files: TwoKustomizations{
				SpecA:      "dependsOn: [{name: b}]" + Added(", commonMetadata: {labels: {a: b}}"),
				ManifestsA: Removed(dataClaim),
				ManifestsB: Added(dataClaim),
			}.Files(),
		},
	})
}
