package lint

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Scopes tells namespaced kinds from cluster-scoped kinds for all clusters of one revision.
// It reads only the CRDs, so it works without the cost of Cluster.CollectObjects.
type Scopes struct {
	options Options
	// servers maps the name of a cluster to an API server that holds nothing but the cluster's CRDs.
	servers map[string]*APIServer
	cache   memo.Map[clusterKind, kindScope]
}

// clusterKind identifies a kind in one cluster, since clusters can have different CRDs.
type clusterKind struct{ cluster, apiVersion, kind string }

// kindScope is a cached result of Scopes.Namespaced.
type kindScope struct{ namespaced, known bool }

// NewScopes indexes the CRDs that the entries declare or render. If a kind has several CRDs, the first decides.
func NewScopes(entries []*Entry, options Options) *Scopes {
	servers := map[string]*APIServer{}
	for _, entry := range entries {
		if servers[entry.Cluster] == nil {
			servers[entry.Cluster] = &APIServer{knownCRDs: options.CRDs}
		}

		objects := []*unstructured.Unstructured{&entry.Document.Unstructured}
		if entry.hasRenderedRelease() {
			objects = slices.Concat(entry.InstalledCRDs(), entry.Release.Rendered.Objects)
		}

		for _, obj := range objects {
			if obj.GetKind() == deploy.KindCRD.Name() {
				servers[entry.Cluster].installedCRDs.add(obj)
			}
		}
	}

	return &Scopes{options: options, servers: servers}
}

// Namespaced reports whether the kind of an object is namespaced in a cluster, and whether that answer is certain.
// It is safe for concurrent use.
func (s *Scopes) Namespaced(cluster string, obj *unstructured.Unstructured) (namespaced, known bool) {
	key := clusterKind{cluster: cluster, apiVersion: obj.GetAPIVersion(), kind: obj.GetKind()}
	scope := s.cache.Get(key, func() kindScope { return s.lookUpScope(cluster, obj) })
	return scope.namespaced, scope.known
}

func (s *Scopes) lookUpScope(clusterName string, obj *unstructured.Unstructured) kindScope {
	// The kinds of Flux and Argo CD are namespaced. Loading their CRDs would take longer than a small comparison.
	if tools.IsGitOpsResource(obj) {
		return kindScope{namespaced: true, known: true}
	}

	server := s.servers[clusterName]
	if server == nil {
		server = &APIServer{knownCRDs: s.options.CRDs}
	}

	cluster := Cluster{Target: s.options.Cluster(clusterName)}
	namespaced, known := cluster.Namespaced(obj, server)
	return kindScope{namespaced: namespaced, known: known}
}
