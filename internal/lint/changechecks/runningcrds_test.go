package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A resource is checked against the CRD that the cluster runs. It fails for good if its failure holds the new CRD back.
// A Kustomization applies nothing if the dry run of one object fails, so not the operator's HelmRelease either. A CRD
// among its own manifests is applied before that dry run.
func TestAResourceThatBlocksTheUpdateOfItsOwnCRDIsRefused(t *testing.T) {
	// operatorChart has a CRD that gets the field size if the value next is set.
	operatorChart := WebChart(DiskCRD{
		Group:      "example.com",
		Properties: "{{ if .Values.next }}size: {type: string}{{ end }}",
	}.YAML())
	upgradedOperator := "---\n" +
		HelmRelease{Name: "web", Spec: "values: {next: " + Changed("false", "true") + "}"}.YAML()
	diskWithNewField := disk{Version: "v1", Spec: "zone: a" + Added(", size: b")}.YAML()
	crdWithNewField := DiskCRD{Group: "example.com", Properties: Added("size: {type: string}")}.YAML()

	RunCases(t, []Case{
		{
			Name: "refuses a new field beside the upgrade of its operator",
			Files: TwoKustomizations{ManifestsA: upgradedOperator + diskWithNewField}.Files().With(
				operatorChart,
			),
			WantExitCode: 1,
			WantFindings: []string{"error AppliedTooLate"},
			WantMatch:    "refuses spec.size; .* HelmRelease web/web is never applied",
		},
		{
			Name: "accepts the upgrade of the operator alone",
			Files: TwoKustomizations{
				ManifestsA: upgradedOperator + disk{Version: "v1", Spec: "zone: a"}.YAML(),
			}.Files().With(operatorChart),
		},
		{
			Name: "accepts a field that both versions of the CRD have",
			Files: TwoKustomizations{
				ManifestsA: upgradedOperator + disk{Version: "v1", Spec: Added("zone: a")}.YAML(),
			}.Files().With(operatorChart),
		},
		{
			Name: "accepts a new field if an unrelated Kustomization upgrades the operator",
			Files: TwoKustomizations{ManifestsA: diskWithNewField, ManifestsB: upgradedOperator}.Files().With(
				operatorChart,
			),
		},
		{
			Name: "accepts a new field if a dependency upgrades the operator",
			Files: TwoKustomizations{
				ManifestsA: upgradedOperator,
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: diskWithNewField,
			}.Files().With(operatorChart),
		},
		{
			Name: "refuses a new field if a dependent upgrades the operator",
			Files: TwoKustomizations{
				ManifestsA: diskWithNewField,
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: upgradedOperator,
			}.Files().With(operatorChart),
			WantExitCode: 1,
			WantFindings: []string{"error AppliedTooLate"},
		},
		{
			Name: "warns if the same commit makes the operator a dependent",
			Files: TwoKustomizations{
				ManifestsA: diskWithNewField,
				SpecB:      Added("dependsOn: [{name: a}]"),
				ManifestsB: upgradedOperator,
			}.Files().With(operatorChart),
			WantFindings: []string{"warning AppliedTooLate"},
			WantOutput:   "a new cluster fails",
		},
		{
			Name:  "accepts a new field beside its plain CRD",
			Files: TwoKustomizations{ManifestsA: crdWithNewField + diskWithNewField}.Files(),
		},
		{
			Name: "refuses a new field whose plain CRD is in a dependent",
			Files: TwoKustomizations{
				ManifestsA: diskWithNewField,
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: crdWithNewField,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error AppliedTooLate"},
		},
		{
			Name: "accepts a new field whose chart arrives without an edit of the release",
			Files: TwoKustomizations{
				ManifestsA: "---\n" + HelmRelease{Name: "web"}.YAML() + diskWithNewField,
			}.Files().With(WebChart(crdWithNewField)),
		},
	})
}
