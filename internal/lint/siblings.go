package lint

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// siblings are the chart sources, ConfigMaps and Secrets that a chart renders beside its HelmReleases.
type siblings map[siblingKey]*unstructured.Unstructured

type siblingKey struct{ group, kind, namespace, name string }

func siblingsOf(r *Release) siblings {
	out := siblings{}
	for _, u := range r.Rendered.Objects {
		key := siblingKey{
			u.GroupVersionKind().Group,
			u.GetKind(),
			cmp.Or(u.GetNamespace(), r.Key.Namespace),
			u.GetName(),
		}
		switch holdsValues := key.kind == "ConfigMap" || key.kind == "Secret"; {
		case holdsValues && slices.Contains(r.Rendered.LookedUp, r.Rendered.Templates[object.RefOf(u)]):
			// It exists, but the cluster decides what it holds. Facts say that by naming the kind of its generator.
			out[key] = &unstructured.Unstructured{Object: map[string]any{"kind": gitops.ChartKind().Kind}}
		case holdsValues || key.group == flux.GroupSource:
			out[key] = u
		}
	}
	return out
}

// Children returns an entry for each resource that the entry's release renders, and that installs charts itself.
func (e *Entry) Children(checkers Checkers) []*Entry {
	installing := gitops.Installing(Objects(e.Release.Manifest().Objects))
	beside := siblingsOf(e.Release)
	out := make([]*Entry, len(installing))
	for i, u := range installing {
		if deploy.KindOf(u) == flux.KindHelmRelease &&
			u.GetNamespace() == "" { // Its references start from where Helm puts it.
			u = u.DeepCopy()
			u.SetNamespace(e.Release.Key.Namespace)
		}

		out[i] = &Entry{
			Cluster:  e.Cluster,
			Document: e.Document,
			Parent:   e,
			Resource: checkers.resource(u),
			Object:   u,
			Surveyed: e.Surveyed,
			snapshot: e.snapshot,
			siblings: beside,
		}
	}

	return out
}

// FindRenderedSibling returns an object that the nearest release above the entry renders, or nil. The entry may be nil.
func (e *Entry) FindRenderedSibling(group, kind, namespace, name string) *unstructured.Unstructured {
	for at := e; at != nil; at = at.Parent {
		if u := at.siblings[siblingKey{group, kind, namespace, name}]; u != nil {
			return u
		}
	}
	return nil
}

// inParent restates a finding as one of the release that renders the entry's resource, or the
// ConfigMap or Secret with the value.
func (e *Entry) inParent(f finding.Fault) finding.Fault {
	holder := e.Object
	if u := e.siblings[siblingKey{"", f.Source.Kind, holder.GetNamespace(), f.Source.Name}]; u != nil {
		reference := strings.FieldsFunc(f.Source.Reference, func(c rune) bool { return strings.ContainsRune(".[]", c) })
		data := values.Path{
			"data",
			cmp.Or(values.StringAt(holder.Object, append(reference, "valuesKey")...), "values.yaml"),
		}
		if u.Object["stringData"] != nil {
			data[0] = "stringData"
		}
		holder, f = u, f.At(values.Origin{Field: data.String() + "." + f.Source.Path})
	}
	return e.Parent.Release.GitOps.Within(holder, f, e.Parent.Release.Effective)
}
