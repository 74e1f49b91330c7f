package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// If two sources of an Application have the same object, Argo CD applies that of the later one. So adding or removing
// the override updates the claim, whose class is immutable.
func TestALaterSourceOverridesTheClaimOfAnEarlierOne(t *testing.T) {
	const application = `---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  syncPolicy: {automated: {prune: true}}
  sources:
    - {repoURL: https://git.example.com/fleet.git, path: charts/web}
    - {repoURL: https://git.example.com/fleet.git, path: extra}
`
	claimOfClassA := Claim{Name: "data", Namespace: "web", Spec: "storageClassName: a"}.YAML()
	claimOfClassB := Claim{Name: "data", Namespace: "web", Spec: "storageClassName: b"}.YAML()

	laterSources := []struct {
		name         string
		manifestFile string
		otherFiles   Files
	}{
		{
			name:         "folder",
			manifestFile: "extra/all.yaml",
		},
		{
			name:         "chart",
			manifestFile: "extra/templates/all.yaml",
			otherFiles:   Files{"extra/Chart.yaml": "apiVersion: v2\nname: extra\nversion: 1.0.0\n"},
		},
	}
	for _, source := range laterSources {
		t.Run(source.name, func(t *testing.T) {
			withOverride := func(override string) Files {
				return WebChart(claimOfClassA).With(source.otherFiles).With(Files{
					"root.yaml":         application,
					source.manifestFile: EmptyConfigMap("extra") + override,
				})
			}

			RunCases(t, []Case{
				{
					Name:         "refuses to remove an override of the class",
					Files:        withOverride(Removed(claimOfClassB)),
					WantExitCode: 1,
					WantFindings: []string{"error UpdateRefused"},
					WantOutput:   "storageClassName",
				},
				{
					Name:         "refuses to add an override of the class",
					Files:        withOverride(Added(claimOfClassB)),
					WantExitCode: 1,
					WantFindings: []string{"error UpdateRefused"},
					WantOutput:   "storageClassName",
				},
				{
					Name:  "accepts the removal of an equal override",
					Files: withOverride(Removed(claimOfClassA)),
				},
				{
					Name:  "accepts an edit beside an unchanged override",
					Files: withOverride(claimOfClassB + Added(EmptyConfigMap("more"))),
				},
			})
		})
	}
}
