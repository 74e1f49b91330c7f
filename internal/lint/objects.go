package lint

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Object is a Kubernetes object of a cluster together with its origin. It lets checks treat plain manifests and
// the output of Helm charts alike, and still report each finding at a line of the repository.
type Object struct {
	*unstructured.Unstructured
	// Entry is the document that declares the object, or the release that renders it.
	Entry *Entry
	// Rendered is true if the object comes from a chart.
	Rendered bool
	// Owner is the Kustomization, HelmRelease, ResourceSet or Application that applies the object.
	// It is nil if none is known.
	Owner *unstructured.Unstructured

	// inCRDFolder is true if the object comes from the crds folder of a chart.
	inCRDFolder bool
}

// Report adds a finding for a problem of the object, at the line of the repository that causes it.
func (o Object) Report(problem objectcheck.Problem) {
	if o.Rendered {
		release := o.Entry.Release
		o.Entry.AddRendered(release.Check.FaultOf(o.Unstructured, problem, *release.Rendered))
		return
	}

	o.Entry.State = Checked
	o.Entry.Add(problem.Fault(o.Unstructured))
}

// AppliedNamespace returns the namespace that the object is created in, assuming that its kind is namespaced.
func (o Object) AppliedNamespace() string {
	if o.Rendered && o.Entry.Release.Applier != chartcheck.Kustomize {
		return NamespaceOf(o.Unstructured, o.Entry.Release.Key.Namespace)
	}

	return NamespaceOf(o.Unstructured, argocd.DestinationOf(o.Entry.Applier()).Namespace)
}

// NamespaceOf returns the namespace of an object, or else the fallback, or else "default".
func NamespaceOf(obj *unstructured.Unstructured, fallback string) string {
	return cmp.Or(obj.GetNamespace(), fallback, repo.DefaultNamespace)
}

// isRenderedBy reports whether the object comes from a chart that the given program renders.
func (o Object) isRenderedBy(program chartcheck.Applier) bool {
	return o.Rendered && o.Entry.Release.Applier == program
}

// serverName returns the key of the object's API server in Cluster.APIServers.
func (o Object) serverName() string {
	return o.Entry.canonicalServerName(o.serverAsWritten())
}

// Objects yields the objects of all API servers of the cluster, in a fixed order.
func (c *Cluster) Objects() iter.Seq[Object] {
	return func(yield func(Object) bool) {
		for _, name := range slices.Sorted(maps.Keys(c.APIServers)) {
			for _, obj := range c.APIServers[name].Objects {
				if !yield(obj) {
					return
				}
			}
		}
	}
}

// DocumentObject returns the entry's document as an Object.
func (e *Entry) DocumentObject() Object {
	return Object{Unstructured: &e.Document.Unstructured, Entry: e, Owner: e.Applier()}
}

// ObjectsToApply returns the rendered objects that an install of the entry's release applies. The render need not
// be the release's own. With includeUpgrade, the result also has the CRDs that only an upgrade applies.
func (e *Entry) ObjectsToApply(rendered *render.Result, includeUpgrade bool) []Object {
	crds, templated := e.Release.objectsToApply(rendered, includeUpgrade)
	manifests := slices.Concat(crds, templated)

	objects := make([]Object, len(manifests))
	for i, manifest := range manifests {
		objects[i] = Object{
			Unstructured: manifest,
			Entry:        e,
			Rendered:     true,
			Owner:        e.ReleaseOwner(),
			inCRDFolder:  i < len(crds),
		}
	}

	return objects
}

// objectsOf yields the applied documents of the entries, and the objects that their releases install.
func objectsOf(entries []*Entry, layout Layout) iter.Seq[Object] {
	return func(yield func(Object) bool) {
		// A document with several releases has several entries.
		seen := map[*repo.Document]bool{}
		for _, entry := range entries {
			if !seen[entry.Document] && layout.Applies(entry) {
				seen[entry.Document] = true
				if !yield(entry.DocumentObject()) {
					return
				}
			}

			if !entry.hasRenderedRelease() {
				continue
			}
			for _, obj := range entry.ObjectsToApply(entry.Release.Rendered, installOnly) {
				if !yield(obj) {
					return
				}
			}
		}
	}
}
