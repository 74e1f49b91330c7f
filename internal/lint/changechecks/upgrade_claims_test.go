package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A chart can render other objects in an upgrade than in an install. Helm deletes those that the upgrade lacks.
func TestAnUpgradeDeletesAClaimThatItNoLongerRenders(t *testing.T) {
	changedValues := "values: {a: " + Changed("1", "2") + "}" // Starts an upgrade, though no template needs the value.
	claim := Claim{Name: "data"}.YAML()

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name:         "refuses an upgrade if only the install renders the claim",
			Files:        FluxRelease{Template: renderedIf(".Release.IsInstall", claim), Spec: changedValues}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "apps/web.yaml:7", // The line of the changed value.
		},
		{
			Name: "refuses an upgrade if only revision 1 renders the claim",
			Files: FluxRelease{
				Template: renderedIf("eq .Release.Revision 1", claim),
				Spec:     changedValues,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			// In an upgrade the lookup finds the claim, so the chart leaves it out.
			Name: "refuses a claim that is rendered unless it exists",
			Files: FluxRelease{
				Template: renderedIf(`not (lookup "v1" "PersistentVolumeClaim" "web" "data")`, claim),
				Spec:     changedValues,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts an edit that starts no upgrade",
			Files: FluxRelease{
				Template: renderedIf(".Release.IsInstall", claim),
				Spec:     "timeout: " + Changed("1m", "2m"),
			}.Files(),
		},
		{
			Name: "accepts new values of a suspended release",
			Files: FluxRelease{
				Template: renderedIf(".Release.IsInstall", claim),
				Spec:     "suspend: true\n  " + changedValues,
			}.Files(),
		},
		{
			Name:  "accepts a claim that every upgrade renders",
			Files: FluxRelease{Template: renderedIf(".Release.IsUpgrade", claim), Spec: changedValues}.Files(),
		},
		{
			Name:         "refuses a removed claim that only upgrades rendered",
			Files:        FluxRelease{Template: renderedIf(".Release.IsUpgrade", Removed(claim))}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless this is the first upgrade of the release",
		},
		{
			Name: "accepts an install-only claim under Argo CD, which always renders an install",
			Files: ArgoRelease{
				Template: renderedIf(".Release.IsInstall", claim) + ConfigMap{Data: "a: " + Changed("b", "c")}.YAML(),
				Spec:     AutomatedPrune,
			}.Files(),
		},
		{
			Name: "accepts a removed value that the upgrade preserves",
			Files: FluxRelease{
				Template: renderedIf(".Values.claim", claim),
				Spec:     "upgrade: {preserveValues: true}\n  " + Removed("values: {claim: true}"),
			}.Files(),
		},
		{
			Name: "refuses a preserved value that is turned off",
			Files: FluxRelease{
				Template: renderedIf(".Values.claim", claim),
				Spec:     "upgrade: {preserveValues: true}\n  values: {claim: " + Changed("true", "false") + "}",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
