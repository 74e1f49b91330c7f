//go:build bridge

package changechecks_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

func TestUninstallingGitLabIsAnError(t *testing.T) {
	const ignore = `{code: GitLabRemoved, resource: "HelmRelease web/forge", reason: REASON}`

	release := func(name, spec string) string { return "---\n" + HelmRelease{Name: name, Spec: spec}.YAML() + "---\n" }
	underFlux := func(manifests string) Files {
		return gitLabChart().With(FluxApps{Spec: "prune: true", Manifests: manifests}.Files())
	}
	underArgoCD := func(metadata, spec string) Files {
		application := Application{Name: "forge", Metadata: metadata, Path: "charts/web", Spec: spec}
		return gitLabChart().With(Files{
			"root.yaml":     Application{Name: "root", Path: "apps", Spec: AutomatedPrune}.YAML(),
			"apps/all.yaml": EmptyConfigMap("apps") + Removed(application.YAML()),
		})
	}
	removed := underFlux(Removed(release("forge", "")))

	RunCasesIgnoring(t, []string{"NoRoute"}, []Case{
		{
			Name:         "refuses a pruned HelmRelease",
			Files:        removed,
			WantExitCode: 1,
			WantFindings: []string{"error GitLabRemoved"},
			WantOutput:   ignore,
		},
		{
			Name:       "accepts the ignore that the error gives",
			Files:      removed.With(Files{".portcullis.yaml": "version: 1\nignores: [" + ignore + "]"}),
			WantOutput: "1 ignored",
		},
		{
			Name: "refuses a new name for the HelmRelease that keeps the name of the release",
			Files: underFlux(
				Removed(release("forge", "releaseName: gitlab")) + Added(release("code", "releaseName: gitlab")),
			),
			WantExitCode: 1,
			WantFindings: []string{"error GitLabRemoved"},
		},
		{
			Name:  "accepts a suspended HelmRelease, as in the move to the operator",
			Files: underFlux(Removed(release("forge", "suspend: true"))),
		},
		{
			Name:  "accepts a HelmRelease that nothing prunes",
			Files: gitLabChart().With(FluxApps{Spec: "prune: false", Manifests: Removed(release("forge", ""))}.Files()),
		},
		{
			Name: "accepts the removal of another chart",
			Files: removed.With(Files{
				"charts/web/Chart.yaml":  "{apiVersion: v2, name: web, version: 1.0.0}",
				"charts/web/values.yaml": "{}",
			}),
		},
		{
			Name:         "refuses a pruned Application with the finalizer",
			Files:        underArgoCD(ResourcesFinalizer, AutomatedPrune),
			WantExitCode: 1,
			WantFindings: []string{"error GitLabRemoved"},
		},
		{
			Name:  "accepts an Application without the finalizer and automated sync, as in the move to the operator",
			Files: underArgoCD("", ""),
		},
	})
}

func TestTheIgnoreOfTheMoveBackToHelmAcceptsTheRemoval(t *testing.T) {
	const instance = `
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: gitlab}
spec:
  version: {type: Static, version: 10.3.0}
  hostname: code.example.com
  postgresql: {host: db.example.com, passwordSecretRef: {name: db, key: password}}
  redis: {host: cache.example.com, passwordSecretRef: {name: cache, key: password}}
  objectStorage: {connectionSecretRef: {name: store, key: connection}}
`

	config := manual.Blocks(t, "../../../docs/gitlab/back-to-helm.md", "yaml")["Before you begin"][0]
	removed := gitLabChart().With(FluxApps{Spec: "prune: true", Manifests: Removed("---" + instance + "---\n")}.Files())
	flags := []string{"--charts", "new/charts"}

	RunCases(t, []Case{
		{
			Name:         "without the ignore",
			Files:        removed,
			Flags:        flags,
			WantExitCode: 1,
			WantFindings: []string{"error GitLabRemoved"},
		},
		{
			Name:       "with the ignore",
			Files:      removed.With(Files{".portcullis.yaml": config}),
			Flags:      flags,
			WantOutput: "1 ignored",
		},
	})
}

// gitLabChart returns charts/web as a chart that counts as GitLab's.
func gitLabChart() Files {
	webservice := Workload{Kind: "Deployment", Name: "webservice", AppLabel: "webservice", Image: "web"}

	return WebChart(webservice.YAML()).With(Files{
		"charts/web/Chart.yaml":  "{apiVersion: v2, name: gitlab, version: 10.3.0, appVersion: v19.3.0}",
		"charts/web/values.yaml": "{global: {appConfig: {}, psql: {}, gatewayApi: {}}, gitlab: {webservice: {}}}",
	})
}
