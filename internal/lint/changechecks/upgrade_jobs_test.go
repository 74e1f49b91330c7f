package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The pod of a Job is immutable. The revision and the date count as new in every upgrade, in a name as in a pod.
func TestAnUpgradeCannotChangeAJobThatKeepsItsName(t *testing.T) {
	changedValues := "values: {a: " + Changed("1", "2") + "}" // Starts an upgrade, though no template needs the value.

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "refuses a Job named after the revision under Argo CD, where that is always 1",
			Files: ArgoRelease{
				Template: JobWithChangedImage{Name: "'j-{{ .Release.Revision }}'"}.YAML(),
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "accepts a Job named after the revision",
			Files: FluxRelease{
				Template: JobWithChangedImage{Name: "'db-r{{ .Release.Revision }}-migrate-job'"}.YAML(),
			}.Files(),
		},
		{
			Name: "accepts a Job named after the date",
			Files: FluxRelease{
				Template: JobWithChangedImage{Name: `'db-{{ date "20060102" now }}-migrate-job'`}.YAML(),
			}.Files(),
		},
		{
			Name: "refuses the revision in the image of a Job",
			Files: FluxRelease{
				Template: job{Name: "j", Image: "a:{{ .Release.Revision }}"}.YAML(),
				Spec:     changedValues,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "refuses the date in the image of a Job",
			Files: FluxRelease{
				Template: job{Name: "j", Image: `a:{{ date "20060102" now }}`}.YAML(),
				Spec:     changedValues,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "accepts the revision in the image of a Deployment",
			Files: FluxRelease{
				Template: Workload{
					Kind:     "Deployment",
					Name:     "web",
					AppLabel: "a",
					Image:    "a:{{ .Release.Revision }}",
				}.YAML(),
				Spec: changedValues,
			}.Files(),
		},
		{
			Name: "warns of a changed Job that only upgrades render",
			Files: FluxRelease{
				Template: renderedIf(".Release.IsUpgrade", JobWithChangedImage{Name: "j"}.YAML()),
			}.Files(),
			WantFindings: []string{"warning UpdateRefused"},
			WantOutput:   "unless this is the first upgrade of the release",
		},
		{
			Name: "refuses a changed hook that is deleted only on failure",
			Files: FluxRelease{
				Template: JobWithChangedImage{
					Name:        "j",
					Annotations: "helm.sh/hook: 'pre-install,pre-upgrade', helm.sh/hook-delete-policy: hook-failed",
				}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "accepts a changed hook that is deleted before it runs",
			Files: FluxRelease{
				Template: JobWithChangedImage{Name: "j", Annotations: "helm.sh/hook: 'pre-install,pre-upgrade'"}.YAML(),
			}.Files(),
		},
	})
}
