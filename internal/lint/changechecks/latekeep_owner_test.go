package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// An owner can read the commit before it gets the spec that stops its deletions. The spec comes from the owner's
// parent, which applies the same commit at its own pace. Every case removes a claim.
func TestStoppingDeletionsInTheCommitThatRemovesAClaimIsTooLate(t *testing.T) {
	removeClaimFromApplication := func(spec string) Files {
		return ArgoRelease{Template: EmptyConfigMap("web") + Removed(dataClaim), Spec: spec}.Files()
	}
	// With ssa: IfNotPresent, the parent never updates this Kustomization, so "prune: false" does not arrive.
	noLongerUpdated := Object{
		APIVersion: "kustomize.toolkit.fluxcd.io/v1",
		Kind:       "Kustomization",
		Name:       "apps",
		Namespace:  "flux-system",
		Metadata:   Added(annotations(fluxNeverUpdates)),
		Body: "spec: {interval: 1m, path: ./apps, sourceRef: {kind: GitRepository, name: flux-system}, prune: " +
			Changed("true", "false") + "}",
	}.YAML()

	RunCases(t, []Case{
		{
			Name: "refuses the change if it suspends the Kustomization",
			Files: FluxApps{
				Spec:      "prune: true" + Added(", suspend: true"),
				Manifests: Removed(dataClaim),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if the Kustomization never gets its new spec",
			Files: FluxApps{Manifests: Removed(dataClaim)}.Files().With(Files{
				"clusters/prod/apps.yaml": noLongerUpdated,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if it adds Prune=false",
			Files: removeClaimFromApplication(
				"syncPolicy: {automated: {prune: true}" + Added(", syncOptions: [Prune=false]") + "}",
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if it adds Prune=confirm",
			Files: removeClaimFromApplication(
				"syncPolicy: {automated: {prune: true}" + Added(", syncOptions: [Prune=confirm]") + "}",
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if it turns automated pruning off",
			Files: removeClaimFromApplication(
				"syncPolicy: {automated: {prune: " + Changed("true", "false") + "}}",
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses the change if it turns automated sync off",
			Files:        removeClaimFromApplication(Removed(AutomatedPrune)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if it suspends the HelmRelease",
			Files: FluxRelease{
				Template:      EmptyConfigMap("web") + Removed(dataClaim),
				Spec:          Added("suspend: true"),
				WithNamespace: true,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "commit the change to spec.suspend first",
		},
		{
			Name: "refuses the change if the HelmRelease was already suspended",
			Files: FluxRelease{
				Template:      EmptyConfigMap("web") + Removed(dataClaim),
				Spec:          "suspend: true",
				WithNamespace: true,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless HelmRelease web/web stays suspended",
		},
	})
}

// With ssa: IfNotPresent, an annotation in Git does not reach the live object.
func TestAnObjectThatFluxNeverUpdatesMustBeAnnotatedByHand(t *testing.T) {
	const command = "kubectl annotate persistentvolumeclaim data -n web kustomize.toolkit.fluxcd.io/prune=disabled"

	RunCases(t, []Case{
		{
			Name:         "refuses the removal, and gives the kubectl command",
			Files:        FluxApps{Spec: "prune: true", Manifests: Removed(annotatedClaim(fluxNeverUpdates))}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "set it by hand too[^;]*" + command,
		},
		{
			Name: "accepts the removal once pruning is disabled",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: Removed(annotatedClaim(fluxNeverUpdates + ", " + fluxPruneDisabled)),
			}.Files(),
		},
	})
}
