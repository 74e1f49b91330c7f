package repo

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Cluster resolves the references between the resources of one cluster, such as from a HelmRelease to the ConfigMap
// in its valuesFrom. It stands in for the API server that a controller would ask.
//
// Files that belong to no cluster form the unnamed cluster, which can refer to the resources of every cluster.
// A named cluster can refer to its own resources, to the unnamed cluster and to the Flux sources of any cluster.
type Cluster struct {
	snapshot *Snapshot
	name     string
	// own holds the resources of this cluster. It is searched first.
	own store
	// fallbacks hold the resources from outside this cluster, in the order in which they are searched.
	fallbacks []store
	// apiServers caches the results of APIServer.
	apiServers memo.Map[string, string]
}

// store indexes documents by kind and namespace, and then by name.
type store map[storeKey]map[string]*Document

type storeKey struct {
	kind      string
	namespace string
}

func newStoreKey(kind, namespace string) storeKey {
	return storeKey{kind: kind, namespace: cmp.Or(namespace, DefaultNamespace)}
}

// add stores a document, and replaces an earlier document with the same kind, namespace and name.
func (s store) add(doc *Document) {
	key := newStoreKey(doc.GetKind(), doc.GetNamespace())
	if s[key] == nil {
		s[key] = map[string]*Document{}
	}

	s[key][doc.GetName()] = doc
}

// Cluster returns the cluster with a name, or the unnamed cluster if no document belongs to that name.
func (r *Snapshot) Cluster(name string) *Cluster {
	if cluster, found := r.clusters[name]; found {
		return cluster
	}

	return r.clusters[""]
}

// Find returns the document of a resource. An empty namespace means the default namespace.
func (c *Cluster) Find(kind, namespace, name string) (*Document, bool) {
	key := newStoreKey(kind, namespace)
	if doc, found := c.own[key][name]; found {
		return doc, true
	}

	for _, fallback := range c.fallbacks {
		if doc, found := fallback[key][name]; found {
			return doc, true
		}
	}

	return nil, false
}

// All returns the resources of a kind in a namespace, by name. Duplicates are resolved as in Find.
func (c *Cluster) All(kind, namespace string) map[string]*Document {
	key := newStoreKey(kind, namespace)

	byName := map[string]*Document{}
	for _, fallback := range slices.Backward(c.fallbacks) {
		maps.Copy(byName, fallback[key])
	}
	maps.Copy(byName, c.own[key])

	return byName
}

// Resource returns the manifest of a resource, or nil if it is unknown. For a Secret or ConfigMap that a controller
// creates, it returns the resource that requests it, such as an ExternalSecret.
func (c *Cluster) Resource(group, kind, namespace, name string) map[string]any {
	if doc, found := c.Find(kind, namespace, name); found {
		return doc.Object
	}
	if generator := c.snapshot.generators[name]; group == "" && generator != nil {
		return generator.Object
	}

	// The source of a chart may be declared outside the loaded paths.
	if group == flux.GroupSource {
		return c.snapshot.findFluxSource(kind, namespace, name)
	}

	return nil
}

// Repository returns the files of a revision of a Git repository.
func (c *Cluster) Repository(url, ref string) (remote.Tree, error) {
	return c.snapshot.options.Repositories.Open(url, ref)
}

// Prefer makes references resolve to a document if its cluster declares the same object more than once.
// It must not be called while the snapshot is being read.
func (r *Snapshot) Prefer(doc *Document) {
	if doc.isReferable() {
		doc.loadData()
		r.Cluster(doc.Cluster).own.add(doc)
	}
}

// SetNamespace sets a default namespace, as "kubectl -n" does. It only affects the GitLab resources, and the
// ConfigMaps and Secrets that they may take values from.
func (r *Snapshot) SetNamespace(namespace string) {
	for _, doc := range r.Documents {
		isAffected := isConfigMapOrSecret(doc.GetKind()) || GroupOf(doc.GetAPIVersion()) == GroupApps
		if !isAffected || doc.GetNamespace() != "" {
			continue
		}

		// Other documents may share the object, so change a copy.
		doc.Unstructured = *doc.DeepCopy()
		doc.SetNamespace(namespace)
		r.Cluster(doc.Cluster).own.add(doc)
	}
}

// RoutesIn returns a cluster with only the documents that route traffic, such as Ingresses, Gateways and Services.
// A namespaced resource without a namespace gets the given namespace.
func RoutesIn(namespace string, docs []*Document) *Cluster {
	snapshot := &Snapshot{}
	for _, doc := range docs {
		if !isRoutingKind(GroupOf(doc.GetAPIVersion()), doc.GetKind()) {
			continue
		}

		route := &Document{Unstructured: *doc.DeepCopy(), File: doc.File}
		if route.GetKind() != "GatewayClass" {
			route.SetNamespace(cmp.Or(route.GetNamespace(), namespace))
		}
		snapshot.Documents = append(snapshot.Documents, route)
	}

	snapshot.indexClusters()

	return snapshot.Cluster("")
}

// indexClusters creates the clusters, and fills them with the documents that other resources may refer to.
func (r *Snapshot) indexClusters() {
	allResources := store{}
	sharedResources := store{}

	r.generators = map[string]*Document{}
	r.clusters = map[string]*Cluster{"": r.newCluster("", allResources)}

	for _, doc := range r.Documents {
		if r.clusters[doc.Cluster] == nil {
			r.clusters[doc.Cluster] = r.newCluster(doc.Cluster, sharedResources)
		}
		if name := doc.generatedName(); name != "" {
			r.generators[name] = doc
		}
		if !doc.isReferable() {
			continue
		}

		doc.loadData()
		r.clusters[doc.Cluster].own.add(doc)
		allResources.add(doc)
		if doc.Cluster == "" || GroupOf(doc.GetAPIVersion()) == flux.GroupSource {
			sharedResources.add(doc)
		}
	}
}

func (r *Snapshot) newCluster(name string, fallback store) *Cluster {
	return &Cluster{snapshot: r, name: name, own: store{}, fallbacks: []store{fallback}}
}

// isReferable reports whether the document has a kind that the checks look up in a Cluster.
func (d *Document) isReferable() bool {
	kind := d.GetKind()
	apiVersion := d.GetAPIVersion()
	group := GroupOf(apiVersion)

	switch {
	case isRoutingKind(group, kind):
		return true
	case apiVersion == "v1":
		return isConfigMapOrSecret(kind) || kind == "Namespace"
	case group == argocd.Group:
		return d.File != stdin
	default:
		return group == GroupApps || group == groupHarbor || group == flux.GroupSource
	}
}

// isRoutingKind reports whether a kind takes part in routing traffic from outside the cluster to a Service.
func isRoutingKind(group, kind string) bool {
	switch group {
	case "gateway.networking.k8s.io", "gateway.envoyproxy.io":
		return true
	case "":
		return kind == "Service"
	default:
		ingressKinds := []string{"Ingress", "Route", "IngressRoute", "IngressRouteTCP", "HTTPProxy", "VirtualService"}
		return slices.Contains(ingressKinds, kind)
	}
}

// generatedName returns the name of the Secret or ConfigMap that a controller creates for the document, or "" if
// its kind creates neither.
func (d *Document) generatedName() string {
	if !isGeneratorKind(d.GetKind()) {
		return ""
	}

	nameFields := [][]string{
		{"spec", "target", "name"},      // ExternalSecret
		{"spec", "destination", "name"}, // VaultStaticSecret
		{"spec", "secretName"},          // Certificate
	}
	for _, field := range nameFields {
		if name := values.StringAt(d.Object, field...); name != "" {
			return name
		}
	}

	return d.GetName()
}

// isGeneratorKind reports whether a controller creates a Secret or ConfigMap for a kind, such as SealedSecret.
func isGeneratorKind(kind string) bool {
	if strings.HasSuffix(kind, "Secret") {
		return kind != "Secret"
	}

	return slices.Contains([]string{"Certificate", "OnePasswordItem", "ObjectBucketClaim", "Bundle"}, kind)
}
