package lint

import (
	"cmp"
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
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Owners is the graph of the resources that apply objects: who applies whom, and who waits for whom.
type Owners struct {
	// All are in the order of their entries.
	All []*Owner

	byName map[ownerName]*Owner
	// written finds the appliers of documents. A build knows them only as they are written, and not
	// always with their cluster.
	written  map[object.ID][]*Owner
	appliers map[applierKey]*Owner
	// declared has the owner that a document is, and installers the one that installs the release of an entry.
	declared   map[*repo.Document]*Owner
	installers map[*Entry]*Owner
}

type ownerName struct {
	place ownerPlace
	object.ID
}

func nameOf(kind deploy.Kind, namespace, name string) object.ID {
	return object.ID{GroupKind: kind.GroupKind(), Namespace: namespace, Name: name}
}

type applierKey struct {
	cluster string
	by      *build.Resource
}

// NewOwners returns the graph of some entries, which may be those of several clusters.
func NewOwners(entries []*Entry) *Owners {
	g := &Owners{
		byName:     map[ownerName]*Owner{},
		written:    map[object.ID][]*Owner{},
		appliers:   map[applierKey]*Owner{},
		declared:   map[*repo.Document]*Owner{},
		installers: map[*Entry]*Owner{},
	}
	var objects []Object
	for o := range objectsOf(entries, Layout{}) {
		objects = append(objects, o)
		if !tools.IsOwner(deploy.KindOf(o.Unstructured)) {
			continue
		}
		if owner := g.add(o); !o.Rendered {
			g.declared[o.Entry.Document] = owner
		}
	}

	for _, e := range entries {
		if e.Release != nil {
			g.addRelease(e)
		}
	}

	for _, o := range objects {
		by := g.Of(o)
		if by != nil {
			by.Objects = append(by.Objects, o)
		}
		if tools.IsOwner(deploy.KindOf(o.Unstructured)) {
			g.add(o).adopt(by)
		}
	}

	for _, o := range g.All {
		g.link(o)
	}

	return g
}

// Of returns the owner that applies an object, or nil.
func (g *Owners) Of(o Object) *Owner {
	if o.Rendered {
		return g.OfRelease(o.Entry)
	}
	return g.applier(o.Entry, o.Entry.Document.AppliedBy())
}

// OfRelease returns the owner that applies what an entry renders, or nil. For an ApplicationSet it
// is the generated Application, and for a chart in a kustomization file it is the applier of that
// file.
func (g *Owners) OfRelease(e *Entry) *Owner { return g.installers[e] }

// OfDocument returns the owner that applies the resource of an entry, or nil.
func (g *Owners) OfDocument(e *Entry) *Owner {
	if e.Parent != nil {
		return g.OfRelease(e.Parent)
	}
	return g.applier(e, e.Document.AppliedBy())
}

// DeclaredByObject returns the owner that an object is, or nil.
func (g *Owners) DeclaredByObject(o Object) *Owner { return g.byName[nameOfOwner(o)] }

// DeclaredByEntry returns the owner that the resource of an entry is, or nil.
func (g *Owners) DeclaredByEntry(e *Entry) *Owner {
	if e.Parent != nil {
		return g.DeclaredByObject(resourceOf(e))
	}
	return g.declared[e.Document]
}

// Find returns the owner that another one means by a name, or nil.
func (g *Owners) Find(from *Owner, kind deploy.Kind, namespace, name string) *Owner {
	return g.byName[ownerName{from.place, nameOf(kind, namespace, name)}]
}

// resourceOf returns the resource of an entry as an object of its cluster.
func resourceOf(e *Entry) Object {
	if e.Parent == nil {
		return Object{Unstructured: &e.Document.Unstructured, Entry: e, Owner: e.Applier()}
	}
	return Object{Unstructured: e.Object, Entry: e.Parent, Rendered: true, Owner: e.Parent.Installer()}
}

func nameOfOwner(o Object) ownerName {
	return ownerName{
		ownerPlace{o.Entry.Cluster, o.Entry.Scope(), o.server()},
		nameOf(deploy.KindOf(o.Unstructured), o.AppliedNamespace(), o.GetName()),
	}
}

// add returns the owner that an object is, and creates it at its first mention.
func (g *Owners) add(o Object) *Owner {
	name := nameOfOwner(o)
	if g.byName[name] == nil {
		g.byName[name] = g.create(o, name)
	}
	return g.byName[name]
}

func (g *Owners) create(o Object, name ownerName) *Owner {
	owner := &Owner{
		Object:    o,
		Kind:      deploy.KindOf(o.Unstructured),
		Namespace: name.Namespace,
		Name:      name.Name,
		place:     name.place,
	}
	written := nameOf(owner.Kind, o.GetNamespace(), owner.Name)
	g.All, g.written[written] = append(g.All, owner), append(g.written[written], owner)
	return owner
}

func (g *Owners) addRelease(e *Entry) {
	owner := g.OfDocument(e)
	if e.Release.Applier != chartcheck.Kustomize {
		resource := resourceOf(e)
		declared := g.add(resource)
		declared.adopt(owner)
		owner = declared
		if generated := e.Installer(); generated.GetKind() != resource.GetKind() {
			resource.Unstructured = generated
			owner = g.add(resource)
			owner.adopt(declared)
		}
	}
	if owner != nil {
		g.installers[e], owner.Releases = owner, append(owner.Releases, e)
	}
}

// applier returns the owner for what a build names as the applier of an entry's document.
func (g *Owners) applier(e *Entry, by *build.Resource) *Owner {
	key := applierKey{e.Cluster, by}
	if by == nil || g.appliers[key] != nil {
		return g.appliers[key]
	}
	u := &unstructured.Unstructured{Object: by.Object}
	owner := g.asWritten(u, e.Cluster, by.Cluster, "")
	if owner == nil {
		owner = g.create(
			Object{Unstructured: u},
			ownerName{ownerPlace{cluster: e.Cluster}, nameOf(deploy.KindOf(u), NamespaceOf(u, ""), u.GetName())},
		)
		owner.adopt(g.applier(e, by.AppliedBy))
	}
	g.appliers[key] = owner
	return owner
}

// asWritten returns the owner with the name of a resource, from the first of some clusters that has
// one. Files outside any cluster may repeat a name for each environment, so an Application must
// have the same spec too.
func (g *Owners) asWritten(u *unstructured.Unstructured, clusters ...string) *Owner {
	candidates := g.written[nameOf(deploy.KindOf(u), u.GetNamespace(), u.GetName())]
	for _, cluster := range clusters {
		var namesake *Owner
		for _, o := range candidates {
			switch {
			case o.place.cluster != cluster:
			case reflect.DeepEqual(o.Object.Object["spec"], u.Object["spec"]):
				return o
			case cluster != "" && flux.IsOwner(o.Kind):
				namesake = cmp.Or(namesake, o)
			}
		}
		if namesake != nil {
			return namesake
		}
	}

	return nil
}

// adopt notes an owner that applies this one. The parents stay a tree.
func (o *Owner) adopt(parent *Owner) {
	switch {
	case parent == nil || parent == o.Parent:
	case parent == o || parent.IsDescendantOf(o) || o.Parent != nil:
		o.Shared = o.Shared || parent != o || o.Parent != nil
	default:
		o.Parent, parent.Children = parent, append(parent.Children, o)
	}
}

// link resolves the names in dependsOn and healthChecks.
func (g *Owners) link(o *Owner) {
	if !flux.IsOwner(o.Kind) {
		return
	}

	for _, ref := range values.MapsAt(o.Object.Object, "spec", "dependsOn") {
		d := Dependency{
			Kind:      o.Kind,
			Namespace: cmp.Or(values.StringAt(ref, "namespace"), o.Namespace),
			Name:      values.StringAt(ref, "name"),
		}
		d.Ready = ref["readyExpr"] == nil && (o.Kind != flux.KindResourceSet || ref["ready"] == true)
		if ref["kind"] != nil {
			d.Kind = deploy.KindIn(ref)
		}
		if !flux.IsOwner(d.Kind) {
			d.Kind = ""
		}

		d.Owner = g.Find(o, d.Kind, d.Namespace, d.Name)
		o.DependsOn = append(o.DependsOn, d)
	}

	if o.Kind == flux.KindHelmRelease {
		return
	}

	awaited := o.Children
	if o.Spec("wait") != true {
		awaited = nil
		for _, ref := range values.MapsAt(o.Object.Object, "spec", "healthChecks") {
			kind := deploy.KindIn(ref)
			named := g.Find(o, kind, values.StringAt(ref, "namespace"), values.StringAt(ref, "name"))
			if named != nil && remote(o.Object.Unstructured) == "" {
				awaited = append(awaited, named)
			}
		}
	}

	o.Awaits = slices.DeleteFunc(slices.Clone(awaited), func(other *Owner) bool {
		return other == o || !flux.IsOwner(other.Kind) ||
			flux.HasHealthExpression(o.Object.Unstructured, other.Object.GetKind())
	})
}
