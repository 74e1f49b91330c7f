package render

import (
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Printed is one piece of the output of "helm template": a YAML document from a template, or a file from a crds
// folder. A program such as Kustomize transforms these texts, and Result.With takes the transformed objects back.
type Printed struct {
	// Template is the path of the template or CRD file.
	Template string
	// Text is the YAML as Helm prints it.
	Text string
	// IsDefinition marks a file from a crds folder.
	IsDefinition bool
}

// PrintFlags are the flags of "helm template" that select its output.
type PrintFlags struct {
	IncludeCRDs bool // --include-crds
	NoHooks     bool // --no-hooks
	SkipTests   bool // --skip-tests
}

// Rebuilt is an object from a Printed text after another program has transformed it.
type Rebuilt struct {
	// Object is the transformed object.
	Object map[string]any
	// From is the text that contained the original object.
	From Printed
	// Original identifies the original object, whose name or namespace may differ.
	Original object.Ref
}

// printed returns the texts that "helm template" prints with these flags.
// The caller must have checked that all rendered documents can be decoded.
func (flags PrintFlags) printed(rendered output, helm4 bool) []Printed {
	var texts []Printed
	if flags.IncludeCRDs {
		for _, crd := range rendered.chart.CRDObjects() {
			texts = append(texts, Printed{
				Template:     crd.Filename,
				Text:         string(crd.File.Data) + "\n",
				IsDefinition: true,
			})
		}
	}

	for _, name := range slices.Sorted(maps.Keys(rendered.Files)) {
		isPartial := strings.HasPrefix(path.Base(name), "_")
		if isPartial {
			continue
		}

		for _, text := range manifest(rendered.Files[name], helm4) {
			if flags.shouldPrint(text) {
				texts = append(texts, Printed{Template: name, Text: text})
			}
		}
	}

	return texts
}

// shouldPrint reports whether Helm prints a document. Helm omits the hooks that a flag excludes, and hooks with
// an unknown event.
func (flags PrintFlags) shouldPrint(text string) bool {
	// Most documents are not hooks, and need not be decoded.
	if !strings.Contains(text, helm.AnnotationHook) {
		return true
	}

	content, _, _ := decodeDocument(text) // The render has already decoded this text without an error.
	obj := &unstructured.Unstructured{Object: content}
	_, unknownEvents, isHook := hookOf(obj)
	if !isHook {
		return true
	}
	if flags.NoHooks || len(unknownEvents) > 0 {
		return false
	}

	isSkippedTest := flags.SkipTests && isTest(obj)
	return !isSkippedTest
}

// With returns a copy of the result whose objects, hooks and CRDs are replaced by the transformed objects.
func (r Result) With(objects []Rebuilt) (Result, error) {
	var docs []document
	var crds []Rebuilt
	for _, rebuilt := range objects {
		if rebuilt.From.IsDefinition {
			crds = append(crds, rebuilt)
		} else {
			docs = append(docs, document{template: rebuilt.From.Template, content: rebuilt.Object})
		}
	}

	r.Warnings = dropObsoleteWarnings(r.Warnings, objects)

	split, err := splitHooks(Request{Helm4: true, KeepNulls: true}, docs)
	if err != nil {
		return Result{}, err
	}
	r.Objects = split.Objects
	r.Hooks = split.Hooks
	r.Templates = split.Templates

	r.Definitions = nil
	for _, rebuilt := range crds {
		crd := &unstructured.Unstructured{Object: rebuilt.Object}
		object.DropNulls(crd)
		r.Definitions = append(r.Definitions, crd)
		r.Templates[object.RefOf(crd)] = rebuilt.From.Template
	}
	object.SortInstall(r.Definitions)

	return r, nil
}

// dropObsoleteWarnings returns a copy of the warnings without the duplicate keys of objects that were removed.
func dropObsoleteWarnings(warnings []Warning, remaining []Rebuilt) []Warning {
	stillExists := map[object.Ref]bool{}
	for _, rebuilt := range remaining {
		stillExists[rebuilt.Original] = true
	}

	return slices.DeleteFunc(slices.Clone(warnings), func(warning Warning) bool {
		return warning.Reason == DuplicateKey && !stillExists[warning.Object]
	})
}
