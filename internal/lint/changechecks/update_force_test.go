package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Flux deletes and recreates a forced object whose update is refused.
func TestTheForceAnnotationTurnsARefusedUpdateOfAClaimIntoDataLoss(t *testing.T) {
	changeClassOfClaim := func(metadata string) Files {
		return FluxApps{
			Spec: "prune: true",
			Manifests: Claim{
				Name:      "data",
				Namespace: "web",
				Metadata:  metadata,
				Spec:      "storageClassName: " + Changed("a", "b"),
			}.YAML(),
		}.Files()
	}

	RunCases(t, []Case{
		{
			Name:         "reports a loss if force is enabled",
			Files:        changeClassOfClaim(annotations("kustomize.toolkit.fluxcd.io/force: enabled")),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the force setting then deletes it with",
		},
		{
			Name:         "reports a refused update if force is disabled",
			Files:        changeClassOfClaim(annotations("kustomize.toolkit.fluxcd.io/force: disabled")),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name:         "reports a refused update under Argo CD's options, which Flux ignores",
			Files:        changeClassOfClaim(annotations(forceAndReplace)),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "accepts a forced claim that Flux never updates",
			Files: changeClassOfClaim(
				annotations(
					"kustomize.toolkit.fluxcd.io/force: enabled, kustomize.toolkit.fluxcd.io/ssa: IfNotPresent",
				),
			),
		},
	})
}

// The annotation also counts if the Kustomization adds it to all its objects.
func TestCommonMetadataCanForceAnUpdate(t *testing.T) {
	t.Parallel()
	force := commonMetadata("annotations", "kustomize.toolkit.fluxcd.io/force: enabled")

	Case{
		Files: FluxApps{
			Spec:      "prune: true, " + force,
			Manifests: Claim{Name: "data", Namespace: "web", Spec: "storageClassName: " + Changed("a", "b")}.YAML(),
		}.Files(),
		WantExitCode: 1,
		WantFindings: []string{"error DataLoss"},
		WantOutput:   "the force setting then deletes it with the data on its volume",
	}.Check(t)
}

// Helm has no annotation that forces the update of one object.
func TestAdviceForAHelmReleaseOffersNoForceAnnotation(t *testing.T) {
	t.Parallel()

	Case{
		Files:        FluxRelease{Template: JobWithChangedImage{Name: "j"}.YAML()}.Files(),
		WantExitCode: 1,
		WantFindings: []string{"error UpdateRefused"},
		WantNoMatch:  "add this annotation on",
	}.Check(t)
}
