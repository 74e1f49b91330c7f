package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Replace would clear the immutable volumeName of a bound claim, and Force cannot be combined with server-side apply.
func TestReplaceOrForceAloneCanFailASync(t *testing.T) {
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()

	RunCases(t, []Case{
		{
			Name: "accepts Replace of a claim that names its volume",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Spec: "volumeName: nfs"}.YAML() + editThatStartsSync,
				Spec:     automatedSyncWith("Replace=true"),
			}.Files(),
		},
		{
			Name: "accepts Replace if only objects that are out of sync are applied",
			Files: ArgoRelease{
				Template: Claim{Name: "data"}.YAML() + editThatStartsSync,
				Spec:     automatedSyncWith("Replace=true, ApplyOutOfSyncOnly=true"),
			}.Files(),
		},
		{
			Name: "refuses Replace on a bound claim",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Annotations: syncOptions("Replace=true")}.YAML() + editThatStartsSync,
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "spec.volumeName: Replace=true would remove it from the bound claim",
		},
		{
			Name: "warns of Replace that is turned on for the Application",
			Files: ArgoRelease{
				Template: Claim{Name: "data"}.YAML(),
				Spec:     automatedSyncWith(Added("Replace=true")),
			}.Files(),
			WantFindings: []string{"warning UpdateRefused"},
		},
		{
			Name: "accepts Replace with Force on a Job",
			Files: ArgoRelease{
				Template: job{Name: "j", Annotations: syncOptions("Force=true")}.YAML() + editThatStartsSync,
				Spec:     automatedSyncWith("Replace=true"),
			}.Files(),
		},
		{
			Name: "refuses Force with server-side apply",
			Files: ArgoRelease{
				Template: Object{
					Kind:     "ConfigMap",
					Name:     "a",
					Metadata: Added(annotations(syncOptions("Force=true"))),
				}.YAML(),
				Spec: automatedSyncWith("ServerSideApply=true"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error ObjectInvalid"},
		},
		{
			Name: "accepts Force with server-side apply if Replace overrides it",
			Files: ArgoRelease{
				Template: Added(job{Name: "j", Annotations: forceAndReplace}.YAML()),
				Spec:     automatedSyncWith("ServerSideApply=true"),
			}.Files(),
		},
	})
}
