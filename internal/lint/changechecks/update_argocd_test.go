package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The API server refuses a change of an immutable field, unless Argo CD recreates the object or leaves the field alone.
func TestArgoCDCannotUpdateAnImmutableField(t *testing.T) {
	RunCases(t, []Case{
		{
			Name: "refuses a changed Job with Replace alone",
			Files: ArgoRelease{
				Template: JobWithChangedImage{Name: "j", Annotations: syncOptions("Replace=true")}.YAML(),
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "annotation on Job web/j: argocd.argoproj.io/sync-options: Force=true,Replace=true",
		},
		{
			Name: "accepts a changed Job with Force and Replace",
			Files: ArgoRelease{
				Template: JobWithChangedImage{Name: "j", Annotations: forceAndReplace}.YAML(),
				Spec:     AutomatedPrune,
			}.Files(),
		},
		{
			Name: "accepts a changed Job that is a hook",
			Files: ArgoRelease{
				Template: JobWithChangedImage{Name: "j", Annotations: "argocd.argoproj.io/hook: PreSync"}.YAML(),
				Spec:     AutomatedPrune,
			}.Files(),
		},
		{
			Name: "refuses a changed hook that is deleted only on failure",
			Files: ArgoRelease{
				Template: JobWithChangedImage{
					Name:        "j",
					Annotations: "argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookFailed",
				}.YAML() +
					ConfigMap{Data: "a: " + Changed("b", "c")}.YAML(),
				Spec: AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "reports a loss for a resized claim with Force and Replace",
			Files: ArgoRelease{
				Template: Claim{
					Name:        "data",
					Annotations: forceAndReplace,
					Size:        Changed("1Gi", "2Gi"),
					Spec:        "storageClassName: ''",
				}.YAML(),
				Spec: AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Force=true with Replace=true deletes it in every sync",
		},
		{
			Name: "accepts a change of a field that the sync ignores",
			Files: ArgoRelease{
				Template: Database{Name: "a", Image: "pg", Size: Changed("1Gi", "2Gi")}.YAML(),
				Spec: "syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}, " +
					"ignoreDifferences: [{group: apps, kind: StatefulSet, jsonPointers: [/spec/volumeClaimTemplates]}]",
			}.Files(),
		},
	})
}
