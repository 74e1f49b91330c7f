package lint

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/object"
	gitremote "github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// siblings are the chart sources, ConfigMaps and Secrets that a chart renders beside its HelmReleases.
type siblings map[siblingKey]*unstructured.Unstructured

type siblingKey struct{ group, kind, namespace, name string }

func siblingsOf(r *Release) siblings {
	out := siblings{}
	for _, u := range r.Rendered.Objects {
		key := siblingKey{u.GroupVersionKind().Group, u.GetKind(), cmp.Or(u.GetNamespace(), r.Key.Namespace), u.GetName()}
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

// renderedFacts finds what the releases above an entry render before what the repository has.
type renderedFacts struct {
	gitops.Facts
	entry *Entry
}

func (f renderedFacts) Resource(group, kind, namespace, name string) map[string]any {
	if group == argocd.Group && f.entry.Followed() && f.entry.Object.GetName() == name {
		return f.entry.Object.Object
	}
	for e := f.entry; e != nil; e = e.Parent {
		if u := e.siblings[siblingKey{group, kind, namespace, name}]; u != nil {
			return u.Object
		}
	}
	return f.Facts.Resource(group, kind, namespace, name)
}

func (f renderedFacts) Repository(url, ref string) (gitremote.Tree, error) {
	tree, err := f.Facts.Repository(url, ref)
	if err == nil && tree.Key == "" && f.entry != nil && f.entry.chartFiles != nil {
		tree.Files = f.entry.chartFiles
	}
	return tree, err
}

// inParent restates a finding as one of the release that renders the entry's resource, or the ConfigMap or Secret with the value.
func (e *Entry) inParent(f finding.Fault) finding.Fault {
	holder := e.Object
	if u := e.siblings[siblingKey{"", f.Source.Kind, holder.GetNamespace(), f.Source.Name}]; u != nil {
		reference := strings.FieldsFunc(f.Source.Reference, func(c rune) bool { return strings.ContainsRune(".[]", c) })
		data := values.Path{"data", cmp.Or(values.StringAt(holder.Object, append(reference, "valuesKey")...), "values.yaml")}
		if u.Object["stringData"] != nil {
			data[0] = "stringData"
		}
		holder, f = u, f.At(values.Origin{Field: data.String() + "." + f.Source.Path})
	}
	return e.Parent.Release.GitOps.Within(holder, f, e.Parent.Release.Effective)
}
