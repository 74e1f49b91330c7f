package lint

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
)

// Placed says which object of which API server an applier makes of a written or rendered one. What
// build prints, what admission policies review and what a comparison pairs all start from it.
type Placed struct {
	// Unstructured has the namespace that it gets, so that spelling out the default changes
	// nothing. It may be the written object.
	*unstructured.Unstructured
	// ID has the generateName of an object without a name.
	ID   object.ID
	Kind deploy.Kind
	Role deploy.Role
	// Server is the API server as its applier names it, and is empty for the cluster's own.
	Server string
}

// Scope reports whether the kind of an object has namespaces, and whether that is known.
type Scope func(*unstructured.Unstructured) (namespaced, known bool)

// Place returns what the applier makes of the object.
func (o Object) Place(scope Scope) Placed {
	namespace := ""
	if namespaced, known := scope(o.Unstructured); namespaced && (known || !object.LooksClusterScoped(o.Unstructured)) {
		namespace = o.GetNamespace()
		if namespace == "" {
			namespace = o.DefaultNamespace()
		}
	}
	out := placed(o.Unstructured, namespace)
	out.Role, out.Server = o.Role(), o.writtenServer()
	return out
}

// PlaceGenerated is Place for the resource of the entry, or for an Application that it generates,
// with a default namespace.
func (e *Entry) PlaceGenerated(u *unstructured.Unstructured, namespace string) Placed {
	out := placed(u, cmp.Or(u.GetNamespace(), namespace))
	out.Server = Object{Entry: e}.writtenServer()
	return out
}

// Place is that of Object, for an owner that is only known as the applier of something else.
func (o *Owner) Place() Placed {
	out := placed(o.Object.Unstructured, o.Object.GetNamespace())
	for above := range o.Ancestors() {
		out.Server = cmp.Or(out.Server, remote(above.Object.Unstructured))
	}
	return out
}

func placed(u *unstructured.Unstructured, namespace string) Placed {
	if _, isValid := u.Object["metadata"].(map[string]any); isValid && namespace != u.GetNamespace() {
		u = withOwnMetadata(u)
		u.SetNamespace(namespace)
	}
	return Placed{Unstructured: u, ID: Identify(u.Object), Kind: deploy.KindOf(u)}
}

// Identify names an object as it is written. One without a name goes by its generateName.
func Identify(content map[string]any) object.ID {
	u := unstructured.Unstructured{Object: content}
	return object.ID{
		GroupKind: u.GroupVersionKind().GroupKind(),
		Namespace: u.GetNamespace(),
		Name:      cmp.Or(u.GetName(), u.GetGenerateName()),
	}
}

// DefaultNamespace returns that of the object's applier. A Flux Kustomization has none.
func (o Object) DefaultNamespace() string {
	by := applierOf(o)
	if !o.Rendered ||
		o.Entry.Release.Applier == chartcheck.Kustomize { // Helm's namespace reaches only the templates that write it.
		return tools.ForOwner(by).Destination().Namespace
	}
	if written := argocd.DestinationOf(by).Namespace; written != "" && !applicationset.HasMark(written) {
		return written
	}
	return o.Entry.Release.Key.Namespace
}

// writtenServer names the API server of the object as the nearest owner with another one does.
func (o Object) writtenServer() string {
	e := o.Entry
	if o.Rendered {
		if written := remote(e.Installer()); written != "" {
			return written
		}
	}
	if e.Parent != nil {
		return Object{Entry: e.Parent, Rendered: true}.writtenServer()
	}
	return e.Document.AppliedBy().APIServer()
}

// ReleaseServer is the Placed.Server of what the entry renders.
func (e *Entry) ReleaseServer() string { return Object{Entry: e, Rendered: true}.writtenServer() }

// DocumentObject returns the document of the entry as an object.
func (e *Entry) DocumentObject() Object {
	return Object{Unstructured: &e.Document.Unstructured, Entry: e, Owner: e.Applier()}
}

// ObjectsToApply returns what the applier of the entry's release sends of a render, which may be a later one
// than the release has. With orUpgrade it includes what only an upgrade sends.
func (e *Entry) ObjectsToApply(rendered *render.Result, orUpgrade bool) []Object {
	definitions, others := e.Release.sends(rendered, orUpgrade)
	all := slices.Concat(definitions, others)
	out := make([]Object, len(all))
	for i, u := range all {
		out[i] = Object{
			Unstructured: u,
			Entry:        e,
			Rendered:     true,
			Owner:        e.Installer(),
			inCRDFolder:  i < len(definitions),
		}
	}
	return out
}

// sends returns what the applier takes from the crds folders, and what it takes from the templates.
func (r *Release) sends(rendered *render.Result, orUpgrade bool) (definitions, others []*unstructured.Unstructured) {
	if r.sendsCRDs(orUpgrade) {
		definitions = rendered.Definitions
	}
	return definitions, r.Check.Applied(*rendered)
}
