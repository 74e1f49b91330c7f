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
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// siblings indexes the Flux sources, ConfigMaps and Secrets that a chart renders. When the same chart renders
// HelmReleases, their sourceRef and valuesFrom can name these objects, although no file declares them.
type siblings map[siblingKey]*unstructured.Unstructured

type siblingKey struct{ group, kind, namespace, name string }

// Children returns a new entry for each resource that the entry's release renders and that installs charts itself,
// such as the Applications of an app of apps.
func (e *Entry) Children(checkers Checkers) []*Entry {
	applied := Objects(e.Release.Manifest().Objects)
	resources := gitops.Installing(applied)
	siblingIndex := indexSiblings(e.Release)

	children := make([]*Entry, len(resources))
	for i, resource := range resources {
		// The references of a HelmRelease are relative to the namespace that Helm puts it in.
		if deploy.KindOf(resource) == flux.KindHelmRelease && resource.GetNamespace() == "" {
			resource = resource.DeepCopy()
			resource.SetNamespace(e.Release.Key.Namespace)
		}

		children[i] = &Entry{
			Cluster:  e.Cluster,
			Document: e.Document,
			Parent:   e,
			Resource: checkers.identifyResource(resource),
			Object:   resource,
			Surveyed: e.Surveyed,
			snapshot: e.snapshot,
			siblings: siblingIndex,
		}
	}

	return children
}

// FindRenderedSibling looks for a Flux source, ConfigMap or Secret in the output of the entry's parent releases,
// nearest first. It returns nil if there is no match. The receiver may be nil.
func (e *Entry) FindRenderedSibling(group, kind, namespace, name string) *unstructured.Unstructured {
	key := siblingKey{group: group, kind: kind, namespace: namespace, name: name}
	for current := e; current != nil; current = current.Parent {
		if sibling := current.siblings[key]; sibling != nil {
			return sibling
		}
	}

	return nil
}

func indexSiblings(release *Release) siblings {
	index := siblings{}
	for _, obj := range release.Rendered.Objects {
		key := siblingKey{
			group:     obj.GroupVersionKind().Group,
			kind:      obj.GetKind(),
			namespace: cmp.Or(obj.GetNamespace(), release.Key.Namespace),
			name:      obj.GetName(),
		}
		canHoldValues := key.kind == "ConfigMap" || key.kind == "Secret"

		switch {
		case canHoldValues && usesLookup(release.Rendered, obj):
			// The object exists, but its data depends on the cluster. Package gitops expects such an object
			// to be replaced by a stub with the kind of its generator, which here is the chart.
			index[key] = &unstructured.Unstructured{Object: map[string]any{"kind": gitops.ChartKind().Kind}}
		case canHoldValues || key.group == flux.GroupSource:
			index[key] = obj
		}
	}

	return index
}

// usesLookup reports whether the template of an object called Helm's lookup function.
func usesLookup(rendered *render.Result, obj *unstructured.Unstructured) bool {
	template := rendered.Templates[object.RefOf(obj)]
	return slices.Contains(rendered.LookedUp, template)
}

// traceToParent restates a fault of a rendered resource as a fault of the release that renders the resource.
func (e *Entry) traceToParent(fault finding.Fault) finding.Fault {
	parent := e.Parent.Release

	key := siblingKey{kind: fault.Source.Kind, namespace: e.Object.GetNamespace(), name: fault.Source.Name}
	valuesSource := e.siblings[key]
	if valuesSource == nil {
		return parent.GitOps.Within(e.Object, fault, parent.Effective)
	}

	// The faulty value is in a ConfigMap or Secret that the parent renders too.
	dataField := "data"
	if valuesSource.Object["stringData"] != nil {
		dataField = "stringData"
	}
	dataPath := values.Path{dataField, valuesKeyOf(e.Object, fault.Source.Reference)}
	fault = fault.At(values.Origin{Field: dataPath.String() + "." + fault.Source.Path})

	return parent.GitOps.Within(valuesSource, fault, parent.Effective)
}

// valuesKeyOf returns the data key that a HelmRelease reads through a reference such as "spec.valuesFrom[0]".
func valuesKeyOf(helmRelease *unstructured.Unstructured, reference string) string {
	isSeparator := func(r rune) bool { return strings.ContainsRune(".[]", r) }
	keyField := append(strings.FieldsFunc(reference, isSeparator), "valuesKey")

	return cmp.Or(values.StringAt(helmRelease.Object, keyField...), "values.yaml")
}
