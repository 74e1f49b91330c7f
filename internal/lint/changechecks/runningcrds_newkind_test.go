package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A resource of an unknown kind fails its owner's dry run, so an operator that the same owner applies never arrives.
func TestAResourceThatBlocksTheInstallOfItsOwnCRDIsRefused(t *testing.T) {
	// operatorChart has a CRD that gets the field size if the value next is set.
	operatorChart := WebChart(DiskCRD{
		Group:      "example.com",
		Properties: "{{ if .Values.next }}size: {type: string}{{ end }}",
	}.YAML())
	newOperator := Added("---\n" + HelmRelease{Name: "web"}.YAML())
	newDisk := Added(disk{Version: "v1", Spec: "zone: a"}.YAML())
	newOperatorApplication := Added(Application{Name: "operator", Path: "charts/web", Spec: AutomatedPrune}.YAML())

	RunCases(t, []Case{
		{
			Name:         "refuses a new kind beside its new operator",
			Files:        TwoKustomizations{ManifestsA: newOperator + newDisk}.Files().With(operatorChart),
			WantExitCode: 1,
			WantFindings: []string{"error AppliedTooLate"},
			WantOutput:   "does not have the kind Disk.example.com",
		},
		{
			Name: "warns if the cluster already has the kind",
			Files: TwoKustomizations{
				ManifestsA: newOperator + disk{Version: "v1", Spec: Added("zone: a")}.YAML(),
			}.Files().With(operatorChart),
			WantFindings: []string{"warning AppliedTooLate"},
			WantOutput:   "a new cluster fails",
		},
		{
			Name: "refuses a new kind in the chart that templates its CRD",
			Files: FluxRelease{
				Template:      EmptyConfigMap("a") + Added(DiskCRD{Group: "example.com"}.YAML()) + newDisk,
				WithNamespace: true,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error AppliedTooLate"},
		},
		{
			Name: "refuses a new kind beside the Application of its operator",
			Files: ArgoApps{
				Manifests: EmptyConfigMap("a") + newOperatorApplication + newDisk,
			}.Files().With(operatorChart),
			WantExitCode: 1,
			WantFindings: []string{"error AppliedTooLate"},
			WantOutput:   "Application argocd/operator is never applied",
		},
		{
			Name: "accepts a new kind if Argo CD skips the dry run",
			Files: ArgoApps{
				Manifests:   EmptyConfigMap("a") + newOperatorApplication + newDisk,
				SyncOptions: "SkipDryRunOnMissingResource=true",
			}.Files().With(operatorChart),
		},
		{
			Name: "accepts a new kind beside its plain CRD, which Argo CD syncs first",
			Files: ArgoApps{
				Manifests: EmptyConfigMap("a") + Added(DiskCRD{Group: "example.com"}.YAML()) + newDisk,
			}.Files(),
		},
	})
}
