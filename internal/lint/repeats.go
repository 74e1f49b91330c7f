package lint

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Repeat is an object that one Argo CD gets twice. Each Kustomize source is a cluster of its own here, so that no check can find it alone.
type Repeat struct {
	// Document counts the documents of the cluster. It has the later one, or the ApplicationSet that generates it.
	Document int
	Name     object.ID
	// First and Second apply or generate the two, and may be the same.
	First, Second map[string]any
	// File has the first one, if it stands in a file as it is.
	File string
}

// DocumentOf returns the first entry of the document of a repeat.
func (c *Cluster) DocumentOf(r Repeat) *Entry {
	count, last := -1, (*repo.Document)(nil)
	for _, e := range c.Entries {
		if e.Document != last {
			count, last = count+1, e.Document
		}
		if count == r.Document {
			return e
		}
	}
	return nil
}

// repeats finds the objects that come twice, by the cluster of the second.
type repeats struct {
	snapshot *repo.Snapshot
	first    map[repeatKey]occurrence
	places   map[*build.Resource]argoPlace
	found    map[string][]Repeat
}

// argoPlace is equal for objects that one Argo CD sends to one API server.
type argoPlace struct{ root, site string }

type repeatKey struct {
	place argoPlace
	name  object.ID
}

type occurrence struct {
	by       *build.Resource
	source   int
	document *repo.Document
}

func repeatsOf(snapshot *repo.Snapshot, documents []*repo.Document) map[string][]Repeat {
	r := repeats{snapshot, map[repeatKey]occurrence{}, map[*build.Resource]argoPlace{}, map[string][]Repeat{}}
	counts := map[string]int{}
	for _, d := range documents {
		number := counts[d.Cluster]
		counts[d.Cluster]++
		for _, use := range snapshot.Uses(d) {
			if !use.Uncertain && !snapshot.Overridden(d) && argocd.Tracks(&d.Unstructured) {
				r.add(repeatKey{r.placeOf(use.By), use.Name()}, occurrence{use.By, use.Source, d}, number)
			}
		}
		for _, application := range snapshot.GeneratedBy(d) {
			set, name := application.AppliedBy, object.IDIn(&unstructured.Unstructured{Object: application.Object}, "")
			place := r.placeOf(set)
			if above := snapshot.Above(set); above != nil {
				name.Namespace = cmp.Or(name.Namespace, values.StringAt(above.Object, "spec", "destination", "namespace"))
			}
			r.add(repeatKey{place, name}, occurrence{set, 0, d}, number)
		}
	}
	return r.found
}

func (r *repeats) add(key repeatKey, second occurrence, number int) {
	first, seen := r.first[key]
	if !seen {
		r.first[key] = second
	}
	if !seen || values.Unknown(key.name.Name+key.name.Namespace) {
		return
	}
	ref := func(o occurrence) object.Ref { return object.RefOf(&unstructured.Unstructured{Object: o.by.Object}) }
	// A later source is meant to replace an object. One name twice in a set, and one applier twice, have findings of their own.
	if ref(first) == ref(second) && (first.by != second.by || first.source != second.source || first.document == second.document) {
		return
	}
	cluster := second.document.Cluster
	r.found[cluster] = append(r.found[cluster], Repeat{number, key.name, first.by.Object, second.by.Object, first.document.File})
}

// placeOf returns where an Application applies to, or where a set generates. Resources without a common root may be for different
// installations, unless they are written in one file or built together.
func (r *repeats) placeOf(resource *build.Resource) argoPlace {
	if place, known := r.places[resource]; known {
		return place
	}
	var place argoPlace
	var chain []*build.Resource
	for at := resource; at != nil && !slices.Contains(chain, at); at = r.snapshot.Above(at) {
		chain = append(chain, at)
		if site := remote(&unstructured.Unstructured{Object: at.Object}); site != "" {
			place.site += site + " "
		}
	}
	if root := chain[len(chain)-1]; root.Cluster != "" || len(root.Inputs) == 0 {
		place.root = "cluster " + root.Cluster
	} else {
		place.root = "file " + root.Inputs[0]
	}
	r.places[resource] = place
	return place
}

// RenderedRepeat is an object that the chart of one Application renders and another Application has as a manifest.
type RenderedRepeat struct {
	Object Object
	Other  repo.Use
}

// RenderedRepeats returns those whose manifest belongs to this cluster.
func (c *Cluster) RenderedRepeats() []RenderedRepeat {
	r, manifests := repeats{snapshot: c.snapshot, places: map[*build.Resource]argoPlace{}}, map[repeatKey]repo.Use{}
	for _, e := range c.Entries {
		for _, use := range e.Uses() {
			if !use.Uncertain && argocd.Tracks(&e.Document.Unstructured) {
				manifests[repeatKey{r.placeOf(use.By), use.Name()}] = use
			}
		}
	}
	if len(manifests) == 0 {
		return nil
	}
	var out []RenderedRepeat
	for _, e := range c.Releases() {
		if e.Release.Applier != chartcheck.ArgoCD || e.Release.Rendered == nil || e.Parent != nil && documentSite(e) != "" {
			continue
		}
		d, application := e.Document, e.Installer()
		file, _ := c.snapshot.Inside(d.File)
		place := r.placeOf(&build.Resource{Object: application.Object, AppliedBy: d.AppliedBy(), Cluster: d.Cluster, BuiltBy: file, Inputs: []string{file}})
		for _, u := range e.Release.Rendered.Objects {
			other, found := manifests[repeatKey{place, object.IDIn(u, argocd.DestinationOf(application).Namespace)}]
			if found && argocd.Tracks(u) && values.StringAt(other.By.Object, "metadata", "name") != application.GetName() && !values.Unknown(place.site) {
				out = append(out, RenderedRepeat{Object{Unstructured: u, Entry: e, Rendered: true, Owner: application}, other})
			}
		}
	}
	return out
}
