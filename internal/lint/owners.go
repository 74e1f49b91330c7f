package lint

import (
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// Owners is the graph of the resources that apply objects, such as Flux Kustomizations, HelmReleases and Argo CD
// Applications. It records which owner applies each object, and which owners wait for each other.
type Owners struct {
	// All lists the owners in the order of their entries.
	All []*Owner

	// byKey indexes the owners by the name that they have in the cluster.
	byKey map[ownerKey]*Owner
	// byWrittenID indexes the owners by the name in their manifest. A build knows the resource that applies
	// a document only in that form, and does not always know its cluster.
	byWrittenID map[object.ID][]*Owner
	// byApplier caches the results of ownerForApplier.
	byApplier map[applierKey]*Owner
	// byDocument maps a document to the owner that it declares.
	byDocument map[*repo.Document]*Owner
	// byRelease maps an entry to the owner that installs its release.
	byRelease map[*Entry]*Owner
}

// ownerKey identifies an owner across all clusters.
type ownerKey struct {
	location ownerLocation
	id       object.ID
}

type applierKey struct {
	cluster string
	applier *build.Resource
}

// NewOwners builds the graph for the given entries, which may belong to several clusters.
func NewOwners(entries []*Entry) *Owners {
	graph := &Owners{
		byKey:       map[ownerKey]*Owner{},
		byWrittenID: map[object.ID][]*Owner{},
		byApplier:   map[applierKey]*Owner{},
		byDocument:  map[*repo.Document]*Owner{},
		byRelease:   map[*Entry]*Owner{},
	}
	objects := slices.Collect(objectsOf(entries, Layout{}))

	// Create the owners first, because an object can come before the owner that applies it.
	for _, obj := range objects {
		if !tools.IsOwner(deploy.KindOf(obj.Unstructured)) {
			continue
		}

		owner := graph.ensureOwner(obj)
		if !obj.Rendered {
			graph.byDocument[obj.Entry.Document] = owner
		}
	}

	for _, entry := range entries {
		if entry.Release != nil {
			graph.addRelease(entry)
		}
	}

	for _, obj := range objects {
		graph.assignToOwner(obj)
	}

	for _, owner := range graph.All {
		if flux.IsOwner(owner.Kind) {
			graph.resolveDependsOn(owner)
			graph.resolveAwaited(owner)
		}
	}

	return graph
}

// Of returns the owner that applies an object, or nil.
func (g *Owners) Of(obj Object) *Owner {
	if obj.Rendered {
		return g.OfRelease(obj.Entry)
	}

	return g.ownerForApplier(obj.Entry.Cluster, obj.Entry.Document.AppliedBy())
}

// OfRelease returns the owner that applies the objects of an entry's release, or nil. For an ApplicationSet that is
// the generated Application. For a chart in a kustomization file, it is the owner that builds the file.
func (g *Owners) OfRelease(entry *Entry) *Owner { return g.byRelease[entry] }

// OfDocument returns the owner that applies the resource of an entry, or nil.
func (g *Owners) OfDocument(entry *Entry) *Owner {
	if entry.Parent != nil {
		return g.OfRelease(entry.Parent)
	}

	return g.ownerForApplier(entry.Cluster, entry.Document.AppliedBy())
}

// DeclaredByObject returns the graph's node for an object such as a Kustomization or an Application.
// It returns nil for a kind that applies nothing.
func (g *Owners) DeclaredByObject(obj Object) *Owner { return g.byKey[ownerKeyOf(obj)] }

// DeclaredByEntry is like DeclaredByObject for the resource of an entry.
func (g *Owners) DeclaredByEntry(entry *Entry) *Owner {
	if entry.Parent != nil {
		return g.DeclaredByObject(resourceOf(entry))
	}

	return g.byDocument[entry.Document]
}

// Find resolves a reference from one owner to another on the same API server. It returns nil if there is no match.
func (g *Owners) Find(from *Owner, kind deploy.Kind, namespace, name string) *Owner {
	return g.byKey[ownerKey{location: from.location, id: ownerID(kind, namespace, name)}]
}

// ensureOwner returns the graph's node for a resource, and creates it if necessary.
func (g *Owners) ensureOwner(resource Object) *Owner {
	key := ownerKeyOf(resource)
	if g.byKey[key] == nil {
		g.byKey[key] = g.createOwner(resource, key)
	}

	return g.byKey[key]
}

func (g *Owners) createOwner(resource Object, key ownerKey) *Owner {
	owner := &Owner{
		Object:    resource,
		Kind:      deploy.KindOf(resource.Unstructured),
		Namespace: key.id.Namespace,
		Name:      key.id.Name,
		location:  key.location,
	}
	g.All = append(g.All, owner)

	writtenID := ownerID(owner.Kind, resource.GetNamespace(), owner.Name)
	g.byWrittenID[writtenID] = append(g.byWrittenID[writtenID], owner)
	return owner
}

// addRelease links the release of an entry with the owner that installs it.
func (g *Owners) addRelease(entry *Entry) {
	installer := g.ensureInstaller(entry)
	if installer == nil {
		return
	}

	g.byRelease[entry] = installer
	installer.Releases = append(installer.Releases, entry)
}

// ensureInstaller finds or creates the owner that OfRelease will return for an entry. The result may be nil.
func (g *Owners) ensureInstaller(entry *Entry) *Owner {
	parent := g.OfDocument(entry)
	if entry.Release.Applier == chartcheck.Kustomize {
		return parent
	}

	resource := resourceOf(entry)
	declared := g.ensureOwner(resource)
	declared.addParent(parent)

	installer := entry.Installer()
	if installer.GetKind() == resource.GetKind() {
		return declared
	}

	// An ApplicationSet installs its release through a generated Application.
	resource.Unstructured = installer
	generated := g.ensureOwner(resource)
	generated.addParent(declared)
	return generated
}

// assignToOwner adds an object to the owner that applies it. An object that is itself an owner becomes a child too.
func (g *Owners) assignToOwner(obj Object) {
	owner := g.Of(obj)
	if owner != nil {
		owner.Objects = append(owner.Objects, obj)
	}

	if tools.IsOwner(deploy.KindOf(obj.Unstructured)) {
		g.ensureOwner(obj).addParent(owner)
	}
}

// ownerForApplier returns the graph's node for the resource that applies a document, or nil if applier is nil.
func (g *Owners) ownerForApplier(cluster string, applier *build.Resource) *Owner {
	if applier == nil {
		return nil
	}

	cacheKey := applierKey{cluster: cluster, applier: applier}
	if owner := g.byApplier[cacheKey]; owner != nil {
		return owner
	}

	resource := &unstructured.Unstructured{Object: applier.Object}
	owner := g.findByManifest(resource, cluster, applier.Cluster, "")
	if owner == nil {
		// None of the entries declares the resource, so its node has no Entry.
		key := ownerKey{
			location: ownerLocation{cluster: cluster},
			id:       ownerID(deploy.KindOf(resource), NamespaceOf(resource, ""), resource.GetName()),
		}
		owner = g.createOwner(Object{Unstructured: resource}, key)
		owner.addParent(g.ownerForApplier(cluster, applier.AppliedBy))
	}

	g.byApplier[cacheKey] = owner
	return owner
}

// findByManifest searches the clusters, in order, for the owner with the name and the spec of a resource.
// The spec is compared because files may repeat a name for each environment. Only for a Flux resource in a
// named cluster is the name enough.
func (g *Owners) findByManifest(resource *unstructured.Unstructured, clusters ...string) *Owner {
	writtenID := ownerID(deploy.KindOf(resource), resource.GetNamespace(), resource.GetName())
	candidates := g.byWrittenID[writtenID]

	for _, cluster := range clusters {
		var matchByName *Owner
		for _, candidate := range candidates {
			if candidate.location.cluster != cluster {
				continue
			}
			if reflect.DeepEqual(candidate.Object.Object["spec"], resource.Object["spec"]) {
				return candidate
			}
			if matchByName == nil && cluster != "" && flux.IsOwner(candidate.Kind) {
				matchByName = candidate
			}
		}

		if matchByName != nil {
			return matchByName
		}
	}

	return nil
}

// addParent records that parent applies this owner. The Parent links must stay a tree, so a second parent or
// a cycle only marks the owner as Shared.
func (o *Owner) addParent(parent *Owner) {
	if parent == nil || parent == o.Parent {
		return
	}

	// A root such as the Kustomization flux-system applies itself.
	if parent == o && o.Parent == nil {
		return
	}

	if o.Parent != nil || parent.IsDescendantOf(o) {
		o.Shared = true
		return
	}

	o.Parent = parent
	parent.Children = append(parent.Children, o)
}

// resourceOf returns the resource of an entry as an object of its cluster.
func resourceOf(entry *Entry) Object {
	if entry.Parent == nil {
		return entry.DocumentObject()
	}

	return Object{Unstructured: entry.Object, Entry: entry.Parent, Rendered: true, Owner: entry.Parent.ReleaseOwner()}
}

func ownerKeyOf(obj Object) ownerKey {
	return ownerKey{
		location: ownerLocation{cluster: obj.Entry.Cluster, scope: obj.Entry.Scope(), server: obj.serverName()},
		id:       ownerID(deploy.KindOf(obj.Unstructured), obj.AppliedNamespace(), obj.GetName()),
	}
}

func ownerID(kind deploy.Kind, namespace, name string) object.ID {
	return object.ID{GroupKind: kind.GroupKind(), Namespace: namespace, Name: name}
}
