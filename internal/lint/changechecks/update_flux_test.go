package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The API server refuses a change of an immutable field, such as the image of a Job, unless the object is created anew.
func TestFluxCannotUpdateAnImmutableField(t *testing.T) {
	RunCases(t, []Case{
		{
			Name: "refuses a new image of a Job",
			Files: fluxManifest{
				Manifest:          JobWithChangedImage{Name: "j", Namespace: "web"}.YAML(),
				KustomizationSpec: "prune: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "apps/plain.yaml:5", // The line of the image.
		},
		{
			Name: "accepts a new image of a Job under force",
			Files: fluxManifest{
				Manifest:          JobWithChangedImage{Name: "j", Namespace: "web"}.YAML(),
				KustomizationSpec: "prune: true, force: true",
			}.Files(),
		},
		{
			Name: "reports a loss for a new storage class under force",
			Files: fluxManifest{
				Manifest: Claim{
					Name:      "data",
					Namespace: "web",
					Spec:      "storageClassName: " + Changed("a", "b"),
				}.YAML(),
				KustomizationSpec: "prune: true, force: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "spec.storageClassName",
		},
		{
			Name: "accepts the repair of a Job that could never be created",
			Files: FluxRelease{
				Template: job{Name: "j", Image: Changed("a:1", "a:2"), RestartPolicy: Changed("never", "Never")}.YAML(),
			}.Files(),
		},
		{
			// ${HOME} is literal text here, and not a Flux variable whose value is unknown.
			Name: "refuses a changed argument that has a shell variable",
			Files: FluxRelease{
				Template: Object{
					APIVersion: "batch/v1",
					Kind:       "Job",
					Name:       "j",
					Body: "spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a, " +
						"args: ['${HOME}" + Changed("/a", "/b") + "']}]}}}",
				}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "warns of a Job that may have expired",
			Files: FluxRelease{
				Template: JobWithChangedImage{Name: "j", Spec: "ttlSecondsAfterFinished: 60"}.YAML(),
			}.Files(),
			WantFindings: []string{"warning UpdateRefused"},
		},
		{
			Name:  "accepts a Job with a random name",
			Files: FluxRelease{Template: JobWithChangedImage{Name: "'j-{{ lower (randAlpha 12) }}'"}.YAML()}.Files(),
		},
		{
			Name:         "warns of a claim that names what may be its default class",
			Files:        FluxRelease{Template: Claim{Name: "data", Spec: Added("storageClassName: a")}.YAML()}.Files(),
			WantFindings: []string{"warning UpdateRefused"},
		},
		{
			Name: "refuses a field that the CRD of an unchanged release makes immutable",
			Files: FluxRelease{Template: DiskCRD{Group: "example.com"}.YAML()}.Files().With(Files{
				"apps/disk.yaml": Object{
					APIVersion: "example.com/v1",
					Kind:       "Disk",
					Name:       "d",
					Namespace:  "web",
					Body:       "spec: {zone: " + Changed("a", "b") + "}",
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "zone is immutable",
		},
		{
			Name: "accepts a changed Job in a release that is installed anew",
			Files: FluxRelease{
				Template: JobWithChangedImage{Name: "j"}.YAML(),
				Spec:     Added("releaseName: shop"),
			}.Files(),
		},
	})
}
