package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The API server refuses to resize a claim unless its StorageClass has allowVolumeExpansion.
func TestAClaimGrowsOnlyIfItsClassAllowsExpansion(t *testing.T) {
	diskClassWith := func(setting string) string {
		return Object{
			APIVersion: "storage.k8s.io/v1",
			Kind:       "StorageClass",
			Name:       "disk",
			Body:       "provisioner: example.com/disk\n" + setting,
		}.YAML()
	}
	growingClaim := func(spec string) string {
		return Claim{Name: "data", Namespace: "web", Size: Changed("1Gi", "2Gi"), Spec: spec}.YAML()
	}

	RunCases(t, []Case{
		{
			Name: "accepts a class that allows expansion",
			Files: fluxManifest{
				Manifest:          diskClassWith("allowVolumeExpansion: true") + growingClaim("storageClassName: disk"),
				KustomizationSpec: "prune: true",
			}.Files(),
		},
		{
			Name: "refuses a class without expansion, and reports no loss under force",
			Files: fluxManifest{
				Manifest:          diskClassWith("") + growingClaim("storageClassName: disk"),
				KustomizationSpec: "prune: true, force: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "first deploy allowVolumeExpansion: true on StorageClass disk",
		},
		{
			Name: "warns of a default class without expansion",
			Files: fluxManifest{
				Manifest: Object{
					APIVersion:  "storage.k8s.io/v1",
					Kind:        "StorageClass",
					Name:        "disk",
					Annotations: "storageclass.kubernetes.io/is-default-class: 'true'",
					Body:        "provisioner: example.com/disk\n",
				}.YAML() + growingClaim(""),
				KustomizationSpec: "prune: true",
			}.Files(),
			WantFindings: []string{"warning UpdateRefused"},
		},
		{
			Name: "refuses a claim without a class",
			Files: fluxManifest{
				Manifest:          growingClaim("storageClassName: ''"),
				KustomizationSpec: "prune: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
	})
}

// Server-side apply keeps the defaulted rollingUpdate, which is invalid beside type: Recreate.
func TestASwitchToTheRecreateStrategyMayFailUnderServerSideApply(t *testing.T) {
	switchedToRecreate := Workload{
		Kind:      "Deployment",
		Name:      "web",
		Namespace: "web",
		AppLabel:  "a",
		Image:     "a",
		Spec:      Added("strategy: {type: Recreate}"),
	}.YAML()

	RunCases(t, []Case{
		{
			Name:  "accepts the switch under Argo CD's client-side apply",
			Files: ArgoRelease{Template: switchedToRecreate, Spec: AutomatedPrune}.Files(),
		},
		{
			Name:         "warns of the switch under Helm, whose apply method is unknown",
			Files:        FluxRelease{Template: switchedToRecreate}.Files(),
			WantFindings: []string{"warning UpdateRefused"},
		},
	})
}
