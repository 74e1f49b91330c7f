package changes_test

import (
	"fmt"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A health check without a namespace finds only a cluster-scoped object, which one of an unknown kind may be.
func TestAHealthCheckNeedsNoNamespaceForAnObjectOfUnknownScope(t *testing.T) {
	plugin := Object{APIVersion: "example.com/v1", Kind: "Plugin", Name: "cloud"}

	runCasesWithoutBase(t, []Case{
		{
			Name:  "accepts an unknown kind without a namespace",
			Files: withHealthCheckOf(plugin),
		},
		{
			Name: "warns if the object has a namespace",
			Files: withHealthCheckOf(Object{
				APIVersion: "example.com/v1",
				Kind:       "Plugin",
				Name:       "cloud",
				Namespace:  "web",
			}),
			WantFindings: []string{"warning DependencyMissing"},
			WantOutput:   "one in namespace web",
		},
		{
			Name: "warns if a release in a namespace renders the object",
			Files: withHealthCheckOf(plugin).With(WebChart(plugin.YAML())).With(Files{
				"apps/web.yaml":   HelmRelease{Name: "web"}.YAML(),
				"apps/cloud.yaml": "", // Leaves the file out.
			}),
			WantFindings: []string{"warning DependencyMissing"},
			WantOutput:   "one in namespace web",
		},
		{
			Name: "warns of a kind that is known to be namespaced",
			Files: withHealthCheckOf(Object{
				APIVersion: "v1",
				Kind:       "ConfigMap",
				Name:       "cloud",
				Namespace:  "web",
			}),
			WantFindings: []string{"warning DependencyMissing"},
			WantOutput:   "one in namespace web",
		},
	})
}

// The Kustomization setup is applied by hand, so it may exist in the cluster although the root does not apply it.
func TestARootMayDependOnAnotherRoot(t *testing.T) {
	dependingOn := func(dependency string) Files {
		return Files{
			"clusters/a/root.yaml": Kustomization{
				Name: "a",
				Path: "./clusters/a",
				Spec: "prune: true, dependsOn: [{name: " + dependency + "}]",
			}.YAML(),
			"setup/root.yaml":         pruningKustomization("setup", "./infrastructure"),
			"infrastructure/all.yaml": EmptyConfigMap("a"),
		}
	}

	runCasesWithoutBase(t, []Case{
		{
			Name:  "accepts the name of the other root",
			Files: dependingOn("setup"),
		},
		{
			Name:         "warns of a misspelled name",
			Files:        dependingOn("steup"),
			WantFindings: []string{"warning DependencyMissing"},
		},
	})
}

// withHealthCheckOf returns a Kustomization that applies an object, and checks its health without a namespace.
func withHealthCheckOf(object Object) Files {
	check := fmt.Sprintf("{apiVersion: %s, kind: %s, name: %s}", object.APIVersion, object.Kind, object.Name)
	apps := Kustomization{Name: "apps", Path: "./apps", Spec: "prune: true, healthChecks: [" + check + "]"}.YAML()

	return Files{
		"clusters/prod/sync.yaml": FluxBootstrap("prod") + Namespace("web") + apps,
		"apps/cloud.yaml":         object.YAML(),
	}
}
