package repo

import (
	"cmp"
	"io/fs"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Use is a document as one source of an Application applies it.
type Use struct {
	build.Use
	Document *Document
}

// applicationKey is equal for Applications with one name and the same sources.
type applicationKey memo.Digest

func keyOfApplication(application map[string]any) applicationKey {
	return applicationKey(memo.Sum(values.StringAt(application, "metadata", "name"), values.At(application, "spec", "sources")))
}

// Name returns that of the object which the Application makes of the document.
func (u Use) Name() object.ID {
	return object.IDIn(&u.Document.Unstructured, values.StringAt(u.By.Object, "spec", "destination", "namespace"))
}

// Uses returns every source of an Application that applies a document. Document.AppliedBy is one of them.
func (r *Snapshot) Uses(d *Document) []Use {
	if r == nil || r.built == nil || d.AppliedBy() == nil || d.Problem != nil {
		return nil
	}
	name, _ := r.Inside(d.File)
	if d.Built != nil {
		name = d.Built.Build
	}
	out := make([]Use, len(r.built.Uses[name]))
	for i, use := range r.built.Uses[name] {
		out[i] = Use{use, d}
	}
	return out
}

// AsAppliedBy returns a copy of a document with another applier.
func (d *Document) AsAppliedBy(by *build.Resource) *Document {
	out := *d
	if out.appliedBy = by; d.Built != nil {
		out.Built = new(*d.Built)
		out.Built.AppliedBy = by
	}
	return &out
}

// Above returns the resource that applies or generates another one, nil if none is known.
func (r *Snapshot) Above(resource *build.Resource) *build.Resource {
	if resource.AppliedBy == nil && resource.BuiltBy == "" && len(resource.Inputs) == 1 {
		return r.built.AppliedBy[resource.Inputs[0]]
	}
	return resource.AppliedBy
}

// Overridden reports whether a later source replaces a document, in each Application that has it.
func (r *Snapshot) Overridden(d *Document) bool { return r != nil && r.overridden[d] }

// indexApplications finds the documents of the Applications that have several sources.
func (r *Snapshot) indexApplications() {
	type applied struct {
		by   *build.Resource
		name object.ID
	}
	r.manifests, r.overridden = map[applicationKey][]Use{}, map[*Document]bool{}
	keys, last := map[*build.Resource]applicationKey{}, map[applied]int{}
	var documents []*Document
	for _, d := range r.Documents {
		for _, use := range r.Uses(d) {
			if len(values.MapsAt(use.By.Object, "spec", "sources")) < 2 || d.GetName() == "" {
				continue
			}
			if _, known := keys[use.By]; !known {
				keys[use.By] = keyOfApplication(use.By.Object)
			}
			at := applied{use.By, use.Name()}
			last[at], r.manifests[keys[use.By]], documents = max(last[at], use.Source), append(r.manifests[keys[use.By]], use), append(documents, d)
		}
	}
	for _, d := range slices.Compact(documents) {
		r.overridden[d] = !slices.ContainsFunc(r.Uses(d), func(use Use) bool { return last[applied{use.By, use.Name()}] <= use.Source })
	}
}

// ObjectsAfter returns the manifests that an Application takes from the sources after one, given by its index.
func (c *Cluster) ObjectsAfter(application map[string]any, source int) []*unstructured.Unstructured {
	if len(c.snapshot.manifests) == 0 {
		return nil
	}
	var out []*unstructured.Unstructured
	for _, use := range c.snapshot.manifests[keyOfApplication(application)] {
		if use.Source > source {
			out = append(out, &use.Document.Unstructured)
		}
	}
	return out
}

// addRefused puts one problem in place of the documents of each file that fails a directory source of Argo CD.
func (r *Snapshot) addRefused(built *build.Result) {
	for _, p := range built.Refused {
		file := r.Display(p.File)
		problem := Located{Position{file, p.Line, 1}, finding.Fault{Code: finding.ManifestInvalid, Message: p.Message}}
		text, _ := fs.ReadFile(r.Files, p.File) // One of another repository has only the message of the build.
		for _, d := range documents(source{name: file, text: text}) {
			if d.Problem != nil && d.Problem.Position.Line >= p.Line {
				problem = *d.Problem // It knows the line, and the usual causes.
				break
			}
		}
		problem.Message += "; " + p.Name + " applies nothing"
		problem.Remedy = cmp.Or(problem.Remedy, `move the file, list it under directory.exclude, or add the comment "# +argocd:skip-file-rendering"`)
		if p.Uncertain {
			problem.Severity = finding.Warning
		}
		r.Documents = slices.DeleteFunc(r.Documents, func(d *Document) bool { return d.File == file && d.Built == nil })
		r.Documents = append(r.Documents, &Document{File: file, Problem: &problem, FailedBuild: p.Name})
	}
}

// GeneratedBy returns the Applications that the ApplicationSet of a document certainly generates.
func (r *Snapshot) GeneratedBy(d *Document) []*build.Resource {
	if r.built == nil || d.GetKind() != "ApplicationSet" {
		return nil
	}
	name, _ := r.Inside(d.File)
	return slices.DeleteFunc(slices.Clone(r.built.Generated[d.GetName()]), func(application *build.Resource) bool {
		set := application.AppliedBy
		return set.Cluster != d.Cluster || d.Built == nil && !slices.Equal(set.Inputs, []string{name}) || !reflect.DeepEqual(set.Object["spec"], d.Object["spec"])
	})
}
