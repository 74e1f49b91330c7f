package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// With both Force=true and Replace=true, Argo CD deletes and recreates a resource in every sync. HarborConnection is
// one of Portcullis's own kinds, which must not be deleted by a mere sync.
func TestASyncMustNotRecreateAResourceOfThisOperator(t *testing.T) {
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()
	syncedFolder := func(manifests, spec string) Files {
		return Files{
			"root.yaml":     Application{Name: "root", Path: "apps", Spec: spec}.YAML(),
			"apps/all.yaml": manifests + editThatStartsSync,
		}
	}
	harborConnection := func(metadata string) string {
		return Object{
			Kind:      "Secret",
			Name:      "admin",
			Namespace: "web",
			Body:      "stringData: {password: example}",
		}.YAML() +
			Object{
				APIVersion: "harbor.harbor-operator.io/v1alpha1",
				Kind:       "HarborConnection",
				Name:       "harbor",
				Namespace:  "web",
				Metadata:   metadata,
				Body: "spec: {baseURL: https://harbor.example.com, credentials: {username: admin, " +
					"passwordSecretRef: {name: admin, key: password}}}",
			}.YAML()
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a HarborConnection that gets both options",
			Files:        syncedFolder(harborConnection(Added(annotations(forceAndReplace))), AutomatedPrune),
			WantExitCode: 1,
			WantFindings: []string{"error RecreatedOnSync"},
			WantOutput:   "apps/all.yaml:9", // The line of the annotation.
		},
		{
			Name: "refuses a forced HarborConnection in an Application with Replace",
			Files: syncedFolder(
				harborConnection(annotations(syncOptions("Force=true"))),
				automatedSyncWith("Replace=true"),
			),
			WantExitCode: 1,
			WantFindings: []string{"error RecreatedOnSync"},
			WantOutput:   "apps/all.yaml:9", // The line of the annotation.
		},
		{
			Name:  "accepts a HarborConnection with Force alone",
			Files: syncedFolder(harborConnection(annotations(syncOptions("Force=true"))), AutomatedPrune),
		},
		{
			Name: "accepts both options on a kind of another GitLab operator",
			Files: syncedFolder(
				Object{
					APIVersion: "apps.gitlab.com/v1beta2",
					Kind:       "Runner",
					Name:       "a",
					Metadata:   Added(annotations(forceAndReplace)),
					Body:       "spec: {}",
				}.YAML(),
				AutomatedPrune,
			),
		},
	})
}
