package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Argo CD recreates a hook, and an object with Force=true and Replace=true, in each sync that applies it. With
// ApplyOutOfSyncOnly, a sync skips the objects that are unchanged. Otherwise any edit applies them all.
func TestASyncDeletesAForcedOrHookClaimThatItApplies(t *testing.T) {
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()
	appliesOutOfSyncOnly := automatedSyncWith("ApplyOutOfSyncOnly=true")
	getsReplace := automatedSyncWith(Added("Replace=true"))

	RunCases(t, []Case{
		{
			Name: "refuses a forced claim that is itself out of sync",
			Files: ArgoRelease{
				Template: Claim{
					Name:        "data",
					Namespace:   "web",
					Annotations: forceAndReplace,
					Metadata:    Added("labels: {a: b}"),
				}.YAML(),
				Spec: appliesOutOfSyncOnly,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Force=true with Replace=true",
		},
		{
			Name: "refuses a hook that becomes a forced claim",
			Files: ArgoRelease{
				Template: Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  Changed(annotations("argocd.argoproj.io/hook: Sync"), annotations(forceAndReplace)),
				}.YAML(),
				Spec: appliesOutOfSyncOnly,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Force=true with Replace=true",
		},
		{
			Name: "accepts a claim that becomes a forced hook that no sync runs",
			Files: ArgoRelease{
				Template: Claim{
					Name:      "data",
					Namespace: "web",
					Metadata: Changed(
						annotations(syncOptions("Prune=false")),
						annotations(
							"argocd.argoproj.io/hook: PostDelete, "+
								"argocd.argoproj.io/sync-options: 'Force=true,Replace=true'",
						),
					),
				}.YAML() + editThatStartsSync,
				Spec: AutomatedPrune,
			}.Files(),
		},
		{
			Name: "refuses a forced claim whose Application gets Replace",
			Files: ArgoRelease{
				Template: annotatedClaim(syncOptions("Force=true")) + editThatStartsSync,
				Spec:     getsReplace,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "blames the hook, and not the Application's new Replace",
			Files: ArgoRelease{
				Template: annotatedClaim("argocd.argoproj.io/hook: Sync") + editThatStartsSync,
				Spec:     getsReplace,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is a hook that Argo CD deletes in every sync",
		},
		{
			Name: "refuses a forced claim whose Application is renamed",
			Files: ArgoRelease{
				Template: annotatedClaim(forceAndReplace) + editThatStartsSync,
				Name:     Changed("web", "shop"),
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Force=true with Replace=true",
		},
	})
}

// Each render gives the claim another name, so the live claim is no longer among the manifests.
func TestASyncPrunesAClaimWithARandomName(t *testing.T) {
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()

	RunCases(t, []Case{
		{
			Name: "refuses a random name",
			Files: ArgoRelease{
				Template: Claim{Name: "'data-{{ randNumeric 9 }}'"}.YAML() + editThatStartsSync,
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "its name differs in every render",
		},
		{
			Name: "accepts a random name with Prune=false",
			Files: ArgoRelease{
				Template: Claim{Name: "'data-{{ randNumeric 9 }}'", Annotations: syncOptions("Prune=false")}.YAML() +
					editThatStartsSync,
				Spec: AutomatedPrune,
			}.Files(),
		},
		{
			Name: "accepts a random name of a hook",
			Files: ArgoRelease{
				Template: Claim{
					Name:        "'data-{{ randNumeric 9 }}'",
					Annotations: "argocd.argoproj.io/hook: Sync",
				}.YAML() + editThatStartsSync,
				Spec: AutomatedPrune,
			}.Files(),
		},
	})
}
