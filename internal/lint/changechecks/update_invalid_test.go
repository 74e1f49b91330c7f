package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Flux deletes the invalid HelmRelease, so its claim is at risk whatever else the change does to it.
func TestAnInvalidReleaseUnderForceRisksAClaimThatItAlsoResizes(t *testing.T) {
	t.Parallel()

	growingClaim := Claim{Name: "data", Namespace: "web", Size: Changed("1Gi", "2Gi")}.YAML()

	Case{
		Files: FluxRelease{
			Template: growingClaim,
			Spec:     Added("driftDetection: {mode: sometimes}"),
		}.Files().With(Files{
			"clusters/prod/apps.yaml": Kustomization{
				Name: "apps",
				Path: "./apps",
				Spec: "prune: true, force: true",
			}.YAML(),
		}),
		WantExitCode: 1,
		WantFindings: []string{"error DataLoss", "error FieldInvalid"},
	}.Check(t)
}

// Under force, an update that the API server calls invalid deletes the object, and with it any claim that it owns.
func TestForceDeletesAnObjectWhoseUpdateIsInvalid(t *testing.T) {
	type settings struct{ force, moreTemplate, releaseSpec string }
	releaseWithClaim := func(s settings) Files {
		return FluxRelease{Template: dataClaim + s.moreTemplate, Spec: s.releaseSpec}.Files().With(Files{
			"clusters/prod/apps.yaml": Kustomization{
				Name: "apps",
				Path: "./apps",
				Spec: "prune: true, force: " + s.force,
			}.YAML(),
		})
	}

	invalidField := Added("driftDetection: {mode: sometimes}")
	turnsBrokenOn := "values: {broken: " + Changed("false", "true") + "}"

	RunCases(t, []Case{
		{
			Name:         "reports the loss for an invalid field of a HelmRelease",
			Files:        releaseWithClaim(settings{force: "true", releaseSpec: invalidField}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error FieldInvalid"},
			WantOutput:   "deletes it, and so PersistentVolumeClaim web/data",
		},
		{
			Name:         "reports no loss without force",
			Files:        releaseWithClaim(settings{force: "false", releaseSpec: invalidField}),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
		},
		{
			Name: "reports the loss for a violated rule of a HelmRelease",
			Files: releaseWithClaim(settings{
				force:       "true",
				releaseSpec: Added("upgrade: {strategy: {name: RemediateOnFailure, retryInterval: 1m}}"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error RuleViolated"},
		},
		{
			Name: "reports the loss for an invalid label of a claim",
			Files: FluxApps{
				Spec:      "prune: true, force: true",
				Manifests: Claim{Name: "data", Namespace: "web", Metadata: Added("labels: {a: 'b c'}")}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error FieldInvalid"},
		},
		{
			Name: "reports the loss for an invalid label under Argo CD",
			Files: ArgoRelease{
				Template: Claim{
					Name:        "data",
					Namespace:   "web",
					Annotations: syncOptions("Force=true"),
					Metadata:    Added("labels: {a: 'b c'}"),
				}.YAML(),
				Spec: AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error ObjectInvalid"},
		},
		{
			Name: "reports a certain loss if an immutable field changes too",
			Files: FluxApps{
				Spec: "prune: true, force: true",
				Manifests: Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  Added("labels: {a: 'b c'}"),
					Spec:      "storageClassName: " + Changed("a", "b"),
				}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid", "error DataLoss"},
		},
		{
			Name: "reports no loss for an invalid object that the release renders",
			Files: releaseWithClaim(settings{
				force: "true",
				moreTemplate: renderedIf(".Values.broken", Object{
					Kind:      "ConfigMap",
					Name:      "a",
					Namespace: "web",
					Metadata:  "labels: {a: 'b c'}",
				}.YAML()),
				releaseSpec: turnsBrokenOn,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ObjectInvalid"},
		},
		{
			Name: "reports no loss for a failed render",
			Files: releaseWithClaim(settings{
				force:        "true",
				moreTemplate: renderedIf(".Values.broken", `{{ fail "no" }}`),
				releaseSpec:  turnsBrokenOn,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error RenderFailed"},
		},
	})
}
