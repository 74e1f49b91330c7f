package gitops

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ArgoCDFacts are what a whole repository tells about Argo CD. Facts may have them.
type ArgoCDFacts interface {
	// ArgoCDController returns what the ApplicationSets of a namespace are expanded with.
	ArgoCDController(namespace string) applicationset.Controller
	// Expansions returns the cache that the builds have filled. It may be nil.
	Expansions() *applicationset.Cache
	// DeclaredClusters returns all clusters of Argo CD if the user has listed them, and nil otherwise.
	DeclaredClusters() []applicationset.Cluster
	// ArgoCDHasHelm3 reports whether Argo CD is known to render charts with Helm 3.
	ArgoCDHasHelm3() bool
	// ObjectsAfter returns the manifests that an Application takes from the sources after one, given by its index.
	ObjectsAfter(application map[string]any, source int) []*unstructured.Unstructured
}

// ArgoCDOf returns what some facts tell about Argo CD, which may be nothing.
func ArgoCDOf(facts Facts) ArgoCDFacts {
	if known, ok := facts.(ArgoCDFacts); ok {
		return known
	}
	return unknownArgoCD{}
}

type unknownArgoCD struct{}

func (unknownArgoCD) ArgoCDController(string) applicationset.Controller {
	return applicationset.Controller{}
}
func (unknownArgoCD) Expansions() *applicationset.Cache                             { return nil }
func (unknownArgoCD) DeclaredClusters() []applicationset.Cluster                    { return nil }
func (unknownArgoCD) ArgoCDHasHelm3() bool                                          { return false }
func (unknownArgoCD) ObjectsAfter(map[string]any, int) []*unstructured.Unstructured { return nil }

// Generated returns the Applications of an ApplicationSet.
func Generated(set *unstructured.Unstructured, facts Facts) applicationset.Expansion {
	argoCD := ArgoCDOf(facts)
	return argoCD.Expansions().
		Expand(set.Object, facts.Repository, argoCD.ArgoCDController(values.StringAt(set.Object, "metadata", "namespace")))
}
