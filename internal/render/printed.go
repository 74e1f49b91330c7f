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

// PrintFlags are the flags of "helm template" that choose what it prints.
type PrintFlags struct {
	IncludeCRDs, NoHooks, SkipTests bool
}

// Printed is a text that "helm template" prints: a document of a template, or a file of a crds folder.
type Printed struct {
	Template, Text string
	IsDefinition   bool
}

// Rebuilt is what another program has made of an object in a Printed text.
type Rebuilt struct {
	Object map[string]any
	From   Printed
	// Was names the object in that text.
	Was object.Ref
}

// Rename is an object that another program has given a new name or namespace.
type Rename struct {
	From, To object.Ref
}

// printed returns the texts of a render whose documents could all be read.
func (flags PrintFlags) printed(out output, helm4 bool) []Printed {
	var texts []Printed
	if flags.IncludeCRDs {
		for _, file := range out.chart.CRDObjects() {
			texts = append(texts, Printed{
				Template:     file.Filename,
				Text:         string(file.File.Data) + "\n",
				IsDefinition: true,
			})
		}
	}

	for _, name := range slices.Sorted(maps.Keys(out.Files)) {
		if strings.HasPrefix(path.Base(name), "_") {
			continue
		}
		for _, text := range manifest(out.Files[name], helm4) {
			if flags.prints(text) {
				texts = append(texts, Printed{Template: name, Text: text})
			}
		}
	}

	return texts
}

// prints is false for the hooks that Helm leaves out.
func (flags PrintFlags) prints(text string) bool {
	if !strings.Contains(text, helm.AnnotationHook) {
		return true
	}
	content, _, _ := decodeDocument(text) // It was read before.
	u := &unstructured.Unstructured{Object: content}
	_, unknown, isHook := hookOf(u)
	if !isHook {
		return true
	}
	return len(unknown) == 0 && !flags.NoHooks && (!flags.SkipTests || !isTest(u))
}

// With returns the render with the objects that a program has made of its Printed texts.
func (r Result) With(objects []Rebuilt) (Result, error) {
	var docs []document
	var definitions []Rebuilt
	var renamed []Rename
	kept := map[object.Ref]bool{}
	for _, o := range objects {
		kept[o.Was] = true
		if ref := object.RefOf(&unstructured.Unstructured{Object: o.Object}); ref != o.Was {
			renamed = append(renamed, Rename{From: o.Was, To: ref})
		}
		if o.From.IsDefinition {
			definitions = append(definitions, o)
		} else {
			docs = append(docs, document{template: o.From.Template, content: o.Object})
		}
	}

	split, err := splitHooks(Request{Helm4: true, KeepNulls: true}, docs)
	if err != nil {
		return Result{}, err
	}

	r.Objects = split.Objects
	r.Hooks = split.Hooks
	r.Templates = split.Templates
	r.Renamed = renamed
	r.Definitions = nil
	for _, o := range definitions {
		u := &unstructured.Unstructured{Object: o.Object}
		object.DropNulls(u)
		r.Definitions = append(r.Definitions, u)
		r.Templates[object.RefOf(u)] = o.From.Template
	}

	object.SortInstall(r.Definitions)
	r.Warnings = slices.DeleteFunc(slices.Clone(r.Warnings), func(w Warning) bool {
		return w.Reason == DuplicateKey && !kept[w.Object]
	})
	return r, nil
}
