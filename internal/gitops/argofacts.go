package gitops

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ArgoCDFacts describes the Argo CD installation that syncs a repository. It is an optional extension of Facts,
// because only a caller that has read the whole repository can answer these questions.
type ArgoCDFacts interface {
	// ArgoCDController returns the settings with which the ApplicationSets of a namespace are expanded.
	ArgoCDController(namespace string) applicationset.Controller

	// Expansions returns the cache of the ApplicationSets that were expanded to build the repository. It may be nil.
	Expansions() *applicationset.Cache

	// DeclaredClusters returns all clusters registered with Argo CD, or nil if the user has not listed them.
	DeclaredClusters() []applicationset.Cluster

	// ArgoCDHasHelm3 reports whether Argo CD is known to render charts with Helm 3.
	ArgoCDHasHelm3() bool

	// ObjectsAfter returns the manifests of the sources that follow spec.sources[sourceIndex] in an Application.
	ObjectsAfter(application map[string]any, sourceIndex int) []*unstructured.Unstructured
}

// ArgoCDOf returns facts as ArgoCDFacts. If facts does not implement that interface, every answer is empty.
func ArgoCDOf(facts Facts) ArgoCDFacts {
	if argoCD, ok := facts.(ArgoCDFacts); ok {
		return argoCD
	}
	return unknownArgoCD{}
}

// Generated expands an ApplicationSet into the Applications that it generates.
func Generated(appSet *unstructured.Unstructured, facts Facts) applicationset.Expansion {
	argoCD := ArgoCDOf(facts)
	cache := argoCD.Expansions()
	namespace := values.StringAt(appSet.Object, "metadata", "namespace")

	return cache.Expand(appSet.Object, facts.Repository, argoCD.ArgoCDController(namespace))
}

// unknownArgoCD implements ArgoCDFacts for callers that know nothing about the installation.
type unknownArgoCD struct{}

func (unknownArgoCD) ArgoCDController(string) applicationset.Controller {
	return applicationset.Controller{}
}

func (unknownArgoCD) Expansions() *applicationset.Cache { return nil }

func (unknownArgoCD) DeclaredClusters() []applicationset.Cluster { return nil }

func (unknownArgoCD) ArgoCDHasHelm3() bool { return false }

func (unknownArgoCD) ObjectsAfter(map[string]any, int) []*unstructured.Unstructured { return nil }
