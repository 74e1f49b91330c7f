package seeded

import (
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/test/flux"
)

const (
	infrastructure = "infrastructure"
	widgetGroup    = "acme.example.com"
)

// layout is how a repository arranges its root and what its units share.
type layout struct {
	// bootstrapped gives Flux the folder flux-system, and makes the root of Argo CD apply itself.
	bootstrapped bool
	// listed gives the folder of the root a kustomization.yaml.
	listed bool
	// infrastructure gives the Namespace, the CRD and the chart repository an applier of their own.
	infrastructure bool
	// definition adds a CRD and a resource of its kind.
	definition bool
	// secondSource gives the units of Flux a GitRepository of their own.
	secondSource bool
	// finalizer is that of Argo CD's root.
	finalizer bool
}

// newLayout draws a layout.
func (f *fleet) newLayout() layout {
	return layout{
		bootstrapped:   !f.oneIn(3),
		listed:         f.oneIn(2),
		infrastructure: f.oneIn(3),
		definition:     f.oneIn(3),
		secondSource:   f.oneIn(4),
		finalizer:      f.oneIn(2),
	}
}

// writeShared writes the Namespace, and the CRD if the layout has one.
func (l layout) writeShared(files flux.Files, folder string) {
	files[folder+"/namespace.yaml"] = encode(manifest("v1", "Namespace", "", namespace, fields{}))
	if !l.definition {
		return
	}

	spec := fields{
		"type":       "object",
		"required":   []string{"zone"},
		"properties": fields{"zone": fields{"type": "string"}, "count": fields{"type": "integer", "maximum": 1}},
	}
	version := fields{
		"name":    "v1",
		"served":  true,
		"storage": true,
		"schema":  fields{"openAPIV3Schema": fields{"type": "object", "properties": fields{"spec": spec}}},
	}
	body := fields{"spec": fields{
		"group":    widgetGroup,
		"scope":    "Namespaced",
		"names":    fields{"kind": widget, "plural": "widgets"},
		"versions": []fields{version},
	}}
	definition := manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", "widgets."+widgetGroup, body)
	files[folder+"/widgets.yaml"] = encode(definition)
}

// listFolder writes a kustomization.yaml with the files and folders of a folder.
func listFolder(files flux.Files, folder string) {
	var resources []string
	for _, file := range slices.Sorted(maps.Keys(files)) {
		if below, ok := strings.CutPrefix(file, folder+"/"); ok {
			entry, _, _ := strings.Cut(below, "/")
			resources = append(resources, entry)
		}
	}

	files[folder+"/kustomization.yaml"] = encode(fields{
		"apiVersion": "kustomize.config.k8s.io/v1beta1",
		"kind":       "Kustomization",
		"resources":  slices.Compact(resources),
	})
}
