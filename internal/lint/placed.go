package lint

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
)

// Placed is an object with the namespace and the API server that it gets when it is applied. A manifest often
// leaves both to the HelmRelease or Application that applies it. The build command, admission policies and
// the comparison of two revisions all start from Placed, so that they agree on the identity of an object.
type Placed struct {
	// Unstructured has its namespace filled in, so that spelling out the default is not a change.
	// It may be the original object, and must not be modified.
	*unstructured.Unstructured
	// ID identifies the object on its API server. See Identify.
	ID   object.ID
	Kind deploy.Kind
	// Role says whether the object is applied normally or in a special way, for example as a hook.
	Role deploy.Role
	// Server is the API server as the applying resource names it. It is empty for the cluster's own server.
	Server string
}

// Scope reports whether the kind of an object is namespaced, and whether that answer is certain.
type Scope func(*unstructured.Unstructured) (namespaced, known bool)

// Place resolves the namespace, the role and the API server of the object.
func (o Object) Place(scope Scope) Placed {
	placed := placeInNamespace(o.Unstructured, o.resolveNamespace(scope))
	placed.Role = o.Role()
	placed.Server = o.serverAsWritten()
	return placed
}

// PlaceGenerated is like Object.Place for the entry's own resource, or for an Application that it generates.
func (e *Entry) PlaceGenerated(resource *unstructured.Unstructured, defaultNamespace string) Placed {
	placed := placeInNamespace(resource, cmp.Or(resource.GetNamespace(), defaultNamespace))
	placed.Server = Object{Entry: e}.serverAsWritten()
	return placed
}

// Place is like Object.Place for an owner that has no Entry, and is only known because it applies other objects.
func (o *Owner) Place() Placed {
	placed := placeInNamespace(o.Object.Unstructured, o.Object.GetNamespace())
	for ancestor := range o.Ancestors() {
		if server := tools.APIServerOf(ancestor.Object.Unstructured); server != "" {
			placed.Server = server
			break
		}
	}

	return placed
}

// Identify returns the ID of an object as it is written. An object without a name is identified by its generateName.
func Identify(content map[string]any) object.ID {
	obj := unstructured.Unstructured{Object: content}
	return object.ID{
		GroupKind: obj.GroupVersionKind().GroupKind(),
		Namespace: obj.GetNamespace(),
		Name:      cmp.Or(obj.GetName(), obj.GetGenerateName()),
	}
}

// DefaultNamespace returns the namespace that the object gets if its manifest names none.
// It is empty for an object of a Flux Kustomization, which has no default.
func (o Object) DefaultNamespace() string {
	// Under Kustomize, the namespace of a release reaches only the templates that print it.
	if !o.Rendered || o.isRenderedBy(chartcheck.Kustomize) {
		return tools.ForOwner(o.Owner).Destination().Namespace
	}

	// The destination of an Application takes precedence, unless it contains an unknown ApplicationSet parameter.
	destination := argocd.DestinationOf(o.Owner).Namespace
	if destination != "" && !applicationset.HasMark(destination) {
		return destination
	}

	return o.Entry.Release.Key.Namespace
}

// Server returns the Placed.Server of the entry's own resource.
func (e *Entry) Server() string {
	return Object{Entry: e}.serverAsWritten()
}

// ReleaseServer returns the Placed.Server of the objects that the entry's release renders.
func (e *Entry) ReleaseServer() string {
	return Object{Entry: e, Rendered: true}.serverAsWritten()
}

// resolveNamespace returns the namespace that the object is created in, or "" if it is cluster-scoped.
func (o Object) resolveNamespace(scope Scope) string {
	namespaced, known := scope(o.Unstructured)
	if !namespaced {
		return ""
	}

	// Without a CRD, the scope has to be guessed from the object.
	if !known && object.LooksClusterScoped(o.Unstructured) {
		return ""
	}

	if namespace := o.GetNamespace(); namespace != "" {
		return namespace
	}

	return o.DefaultNamespace()
}

// serverAsWritten walks up the resources that apply the object, and returns the first remote API server that
// one of them names. It returns "" if the object stays in its own cluster.
func (o Object) serverAsWritten() string {
	entry := o.Entry
	if o.Rendered {
		if server := tools.APIServerOf(entry.Installer()); server != "" {
			return server
		}
	}

	if entry.Parent != nil {
		return entry.Parent.ReleaseServer()
	}

	return entry.Document.AppliedBy().APIServer()
}

// placeInNamespace returns a Placed for an object in a namespace. It copies the object if its namespace differs.
func placeInNamespace(obj *unstructured.Unstructured, namespace string) Placed {
	_, hasMetadata := obj.Object["metadata"].(map[string]any)
	if hasMetadata && namespace != obj.GetNamespace() {
		obj = withOwnMetadata(obj)
		obj.SetNamespace(namespace)
	}

	return Placed{Unstructured: obj, ID: Identify(obj.Object), Kind: deploy.KindOf(obj)}
}
