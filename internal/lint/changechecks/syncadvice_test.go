package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// With Force=true and Replace=true, every Argo CD sync recreates a claim. So the steps that remove these options must
// not start a sync. Each case is named after what the advice proposes, and quotes some of its numbered steps.
func TestAdviceOnForceWithReplaceStartsNoSync(t *testing.T) {
	const removeOptions = "remove Force=true and Replace=true from its annotation argocd.argoproj.io/sync-options"
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()

	RunCases(t, []Case{
		{
			Name: "stops a self-managed Application in the cluster first",
			Files: Files{
				"apps/root.yaml": pruningRootApplication("apps"),
				"apps/all.yaml":  annotatedClaim(forceAndReplace) + editThatStartsSync,
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "argocd/root in the cluster and only then in Git; (3) " + removeOptions,
		},
		{
			Name: "keeps the claim's other sync options",
			Files: ArgoRelease{
				Template: annotatedClaim(syncOptions("Force=true,Prune=false,Replace=true")) + editThatStartsSync,
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "data -n web argocd.argoproj.io/sync-options=Prune=false --overwrite",
		},
		{
			Name: "stops the root first if the chart renders random values",
			Files: ArgoRelease{
				Template: annotatedClaim(forceAndReplace) +
					ConfigMap{Data: "a: " + Changed("b", "c") + ", b: '{{ randAlpha 9 }}'"}.YAML(),
				Spec: AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "of Application argocd/root and then of Application argocd/web in the cluster",
		},
		{
			Name: "removes the options from the live object before the merge",
			Files: ArgoRelease{
				Template: annotatedClaim(forceAndReplace) + editThatStartsSync,
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput: "turns off the automated sync of Application argocd/web while it is Synced; (3) " +
				removeOptions + "; (4) remove the options from the live object before the merge: kubectl annotate",
		},
		{
			Name: "only removes options that the change adds",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Namespace: "web", Metadata: Added(annotations(forceAndReplace))}.YAML() +
					editThatStartsSync,
				Spec: AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "can start one; " + removeOptions + "; to accept",
		},
	})
}
