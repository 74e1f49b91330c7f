package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

const (
	privateUnavailable = "git.example.com/private is not available"
	fleetUnavailable   = "git.example.com/fleet is not available"
)

// Without a remote, the checkout is taken for one of the repositories that its Applications name, and never for two.
// All manifests name fleet.git unless a case says otherwise.
func TestACheckoutWithoutARemoteIsOneRepositoryOfArgoCD(t *testing.T) {
	folders := deployableFolders()
	argo := folders.With(Files{
		"argo/root.yaml": Application{Name: "root", Path: "argo"}.YAML(),
		"argo/web.yaml":  Application{Name: "web", Path: "web"}.YAML(),
	})

	RunCases(t, []Case{
		{
			Name: "does not read a local folder for another repository",
			Files: argo.With(Files{
				"argo/b.yaml": Added(inPrivateRepo(Application{Name: "b", Path: "web"}.YAML())),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
			WantMatch:    privateUnavailable,
			WantNoMatch:  `OwnerConflict|` + fleetUnavailable,
		},
		{
			Name:         "reads a local folder for the root's repository",
			Files:        argo.With(Files{"argo/b.yaml": Added(Application{Name: "b", Path: "web"}.YAML())}),
			WantFindings: []string{"warning OwnerConflict"},
			WantNoMatch:  `not available`,
		},
		{
			Name:         "does not look for a values file of another repository",
			Files:        argo.With(Files{"argo/b.yaml": addedAppWithValuesFrom("private.git")}),
			WantExitCode: 2,
			WantFindings: []string{"warning ReferenceMissing"},
			WantMatch:    privateUnavailable,
			WantNoMatch:  `not found`,
		},
		{
			Name:         "misses a values file of the root's repository",
			Files:        argo.With(Files{"argo/b.yaml": addedAppWithValuesFrom("fleet")}),
			WantExitCode: 1,
			WantFindings: []string{"error ReferenceMissing"},
			WantOutput:   `absent.yaml" not found`,
			WantNoMatch:  `not available`,
		},
		{
			Name: "is not misled by another repository with a folder named like that of the Applications",
			Files: folders.With(Files{
				"argo/all.yaml": Added(
					inPrivateRepo(Application{Name: "twin", Path: "argo"}.YAML()) +
						Application{Name: "a", Path: "web"}.YAML() +
						Application{Name: "b", Path: "db"}.YAML(),
				),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
			WantMatch:    privateUnavailable,
			WantNoMatch:  fleetUnavailable,
		},
		{
			Name: "chooses the repository of which more folders exist",
			Files: folders.With(Files{
				"argo/all.yaml": Added(
					Application{Name: "a", Path: "web"}.YAML() +
						Application{Name: "b", Path: "db"}.YAML() +
						inPrivateRepo(Application{Name: "c", Path: "web"}.YAML()),
				),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
			WantMatch:    privateUnavailable,
			WantNoMatch:  `OwnerConflict|` + fleetUnavailable,
		},
		{
			Name: "chooses no repository in a tie",
			Files: folders.With(Files{
				"argo/all.yaml": Added(
					Application{Name: "a", Path: "web"}.YAML() +
						inPrivateRepo(Application{Name: "b", Path: "web"}.YAML()),
				),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt", "warning NotBuilt"},
			WantMatch:    fleetUnavailable,
			WantNoMatch:  `OwnerConflict`,
		},
		{
			Name: "does not count an Application in examples",
			Files: folders.With(Files{
				"argo/a.yaml":     Added(Application{Name: "a", Path: "web"}.YAML()),
				"examples/b.yaml": inPrivateRepo(Application{Name: "b", Path: "db"}.YAML()),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
			WantMatch:    privateUnavailable,
			WantNoMatch:  fleetUnavailable,
		},
	})
}

// Under Flux, the checkout is the repository from which the cluster is bootstrapped.
func TestACheckoutWithoutARemoteIsTheBootstrapRepositoryOfFlux(t *testing.T) {
	folders := deployableFolders()
	otherSource := Object{
		APIVersion: "source.toolkit.fluxcd.io/v1",
		Kind:       "GitRepository",
		Name:       "other",
		Namespace:  "flux-system",
		Body:       "spec: {interval: 1m, url: 'https://git.example.com/fleet.git'}",
	}.YAML()
	fromOtherSource := func(manifest string) string {
		return strings.ReplaceAll(manifest, "GitRepository, name: flux-system", "GitRepository, name: other")
	}
	addToFlux := func(manifests string) Files {
		return folders.With(FluxCluster(Files{
			"apps/a.yaml":             ConfigMap{}.YAML(),
			"clusters/prod/more.yaml": Added(manifests),
		}))
	}

	RunCases(t, []Case{
		{
			Name:         "does not read a local folder for a source with another URL",
			Files:        addToFlux(inPrivateRepo(otherSource) + fromOtherSource(pruningKustomization("b", "./apps"))),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
			WantMatch:    privateUnavailable,
			WantNoMatch:  `OwnerConflict`,
		},
		{
			Name: "reads a local folder for a second source with the same URL",
			Files: addToFlux(
				otherSource +
					fromOtherSource(Kustomization{
						Name: "b",
						Path: "./db",
						Spec: "prune: true, targetNamespace: web",
					}.YAML()),
			),
			WantNoMatch: `not available`,
		},
		{
			Name: "does not read a local chart for a source with another URL",
			Files: addToFlux(
				inPrivateRepo(otherSource) + "---\n" + fromOtherSource(HelmRelease{Name: "web"}.YAML()),
			),
			WantExitCode: 2,
			WantFindings: []string{"warning ChartPending"},
			WantMatch:    privateUnavailable,
		},
	})
}

// deployableFolders returns the folders web, db and charts/web, each with a ConfigMap.
func deployableFolders() Files {
	return WebChart(Object{Kind: "ConfigMap", Name: "chart"}.YAML()).With(Files{
		"web/a.yaml": ConfigMap{}.YAML(),
		"db/a.yaml":  Object{Kind: "ConfigMap", Name: "db"}.YAML(),
	})
}

// inPrivateRepo points a manifest at private.git instead of fleet.git.
func inPrivateRepo(manifest string) string {
	return strings.ReplaceAll(manifest, "fleet.git", "private.git")
}

// addedAppWithValuesFrom returns a new Application that reads web/absent.yaml, which the checkout lacks.
func addedAppWithValuesFrom(repository string) string {
	return Added(`---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: chart, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  sources:
    - {repoURL: 'https://git.example.com/` + repository + `', ref: values}
    - {repoURL: 'https://git.example.com/fleet.git', path: charts/web, helm: {valueFiles: [$values/web/absent.yaml]}}
`)
}
