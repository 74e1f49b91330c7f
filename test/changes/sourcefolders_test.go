package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The search for manifests skips charts and hidden folders, but Argo CD reads any folder that an Application names.
func TestAFolderOfAnApplicationIsReadWhereverItIs(t *testing.T) {
	folders := []string{"apps/web", "charts/web/extra", "charts/web/extra/deep", ".deploy/web", ".web"}
	for _, folder := range folders {
		t.Run(folder, func(t *testing.T) {
			t.Parallel()

			Case{
				Files: WebChart(ConfigMap{Data: "a: b"}.YAML()).With(Files{
					"root.yaml":            Application{Name: "web", Path: folder, Spec: AutomatedPrune}.YAML(),
					folder + "/claim.yaml": Claim{Name: Changed("data", "other")}.YAML(),
				}),
				WantExitCode: 1,
				WantFindings: []string{"error DataLoss"},
				WantMatch:    `error: .*web/data .*\[DataLoss\]`,
			}.Check(t)
		})
	}
}

// The change edits deploy/own in fleet.git, and a tenant applies the folder deploy of another URL.
func TestAnEditDoesNotReachTheSamePathOfAnotherRepository(t *testing.T) {
	RunCases(t, []Case{
		{
			Name:  "passes if the tenant's repository has another name",
			Files: editBesideTenant("https://git.example.com/team/other.git"),
		},
		{
			Name:         "is not checked if the tenant's repository may be a mirror",
			Files:        editBesideTenant("https://mirror.example.com/fleet.git"),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
	})
}

// editBesideTenant returns an edit of deploy/own, in a cluster that also applies ./deploy from the URL.
func editBesideTenant(url string) Files {
	source := Object{
		APIVersion: "source.toolkit.fluxcd.io/v1",
		Kind:       "GitRepository",
		Name:       "tenant",
		Namespace:  "flux-system",
		Body:       "spec: {interval: 1m, url: '" + url + "'}",
	}.YAML()
	tenant := source +
		strings.Replace(pruningKustomization("tenant", "./deploy"), "name: flux-system}", "name: tenant}", 1)

	return Files{
		".git/HEAD":   gitHead,
		".git/config": "[remote \"origin\"]\nurl = https://git.example.com/fleet.git\n",
		"clusters/prod/sync.yaml": FluxBootstrap("prod") +
			Namespace("web") +
			pruningKustomization("own", "./deploy/own") +
			tenant,
		"deploy/own/a.yaml": ConfigMap{Name: "a", Namespace: "web", Data: "a: " + Changed("b", "c")}.YAML(),
	}
}
