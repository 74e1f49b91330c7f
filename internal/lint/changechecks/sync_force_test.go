package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// With both options, Argo CD recreates an object whenever its Application syncs, even for an unrelated edit.
func TestForceWithReplaceDeletesAClaimInEverySync(t *testing.T) {
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()

	RunCases(t, []Case{
		{
			Name: "refuses an edit of a hook beside the claim",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Annotations: forceAndReplace}.YAML() +
					JobWithChangedImage{Name: "j", Annotations: "argocd.argoproj.io/hook: PreSync"}.YAML(),
				Spec: AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses an edit under manual sync",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Annotations: forceAndReplace}.YAML() + editThatStartsSync,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses Force on the claim with Replace on the Application",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Annotations: syncOptions("Force=true")}.YAML() + editThatStartsSync,
				Spec:     automatedSyncWith("Replace=true"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts an edit if only objects that are out of sync are applied",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Annotations: forceAndReplace}.YAML() + editThatStartsSync,
				Spec:     automatedSyncWith("ApplyOutOfSyncOnly=true"),
			}.Files(),
		},
		{
			Name: "refuses the removal of options that the live claim still has",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Metadata: Removed(annotations(forceAndReplace))}.YAML(),
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "remove the options from the live object before the merge: kubectl annotate",
		},
		{
			Name: "warns of a new claim with the options",
			Files: ArgoRelease{
				Template: Added(Claim{Name: "data", Annotations: forceAndReplace}.YAML()) + editThatStartsSync,
				Spec:     AutomatedPrune,
			}.Files(),
			WantFindings: []string{"warning RecreatedOnSync"},
		},
		{
			Name: "accepts the options on a Namespace, which is only updated",
			Files: ArgoRelease{
				Template: Object{Kind: "Namespace", Name: "shop", Annotations: forceAndReplace}.YAML() +
					editThatStartsSync,
				Spec: AutomatedPrune,
			}.Files(),
		},
		{
			Name: "refuses the options on an Application with the finalizer",
			Files: ArgoRelease{
				Template:    Claim{Name: "data"}.YAML(),
				Annotations: forceAndReplace,
				Metadata:    ResourcesFinalizer,
				Spec:        AutomatedPrune,
			}.Files().With(Files{"apps/other.yaml": editThatStartsSync}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it goes with Application argocd/web",
		},
		{
			Name: "accepts the options on an Application without the finalizer",
			Files: ArgoRelease{
				Template:    Claim{Name: "data"}.YAML(),
				Annotations: forceAndReplace,
				Spec:        AutomatedPrune,
			}.Files().With(Files{"apps/other.yaml": editThatStartsSync}),
		},
	})
}
