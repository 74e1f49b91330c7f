package repo

import (
	"io/fs"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// appliedDocument is a document with the source of an Argo CD Application that applies it.
// The source matters because, if several sources declare the same object, Argo CD applies only the last declaration.
type appliedDocument struct {
	doc         *Document
	application *build.Resource
	// sourceIndex is the index in the Application's spec.sources.
	sourceIndex int
}

// applicationKey identifies an Application by its name and its sources.
type applicationKey memo.Digest

// applicationObject identifies an object among the objects of one Application.
type applicationObject struct {
	application *build.Resource
	id          object.ID
}

// IsOverridden reports whether a later source of a document's Application declares the same object.
// The snapshot may be nil.
func (r *Snapshot) IsOverridden(doc *Document) bool {
	return r != nil && r.overridden[doc]
}

// SharesSource reports whether two different documents come from the same source of the same Application.
func (d *Document) SharesSource(other *Document) bool {
	if d == other || !d.isAppliedByApplication() {
		return false
	}

	return d.AppliedBy() == other.AppliedBy() && d.sourceIndex() == other.sourceIndex()
}

// ObjectsAfter returns the manifests that an Application takes from the sources after spec.sources[sourceIndex].
// They override the objects of that source.
func (c *Cluster) ObjectsAfter(application map[string]any, sourceIndex int) []*unstructured.Unstructured {
	if len(c.snapshot.multiSourceDocuments) == 0 {
		return nil
	}

	var objects []*unstructured.Unstructured
	for _, applied := range c.snapshot.multiSourceDocuments[newApplicationKey(application)] {
		if applied.sourceIndex > sourceIndex {
			objects = append(objects, &applied.doc.Unstructured)
		}
	}

	return objects
}

// indexApplications records the documents of each Application with several sources, and marks the overridden ones.
func (r *Snapshot) indexApplications() {
	appliedDocs := r.findMultiSourceDocuments()

	r.multiSourceDocuments = map[applicationKey][]appliedDocument{}
	keys := map[*build.Resource]applicationKey{} // Each Application is hashed only once.
	for _, applied := range appliedDocs {
		key, cached := keys[applied.application]
		if !cached {
			key = newApplicationKey(applied.application.Object)
			keys[applied.application] = key
		}
		r.multiSourceDocuments[key] = append(r.multiSourceDocuments[key], applied)
	}

	lastSourceIndex := map[applicationObject]int{}
	for _, applied := range appliedDocs {
		target := applied.target()
		lastSourceIndex[target] = max(lastSourceIndex[target], applied.sourceIndex)
	}

	r.overridden = map[*Document]bool{}
	for _, applied := range appliedDocs {
		r.overridden[applied.doc] = applied.sourceIndex < lastSourceIndex[applied.target()]
	}
}

// findMultiSourceDocuments returns the named resources that are applied by Applications with several sources.
func (r *Snapshot) findMultiSourceDocuments() []appliedDocument {
	var found []appliedDocument
	for _, doc := range r.Documents {
		if !doc.isAppliedByApplication() {
			continue
		}

		application := doc.AppliedBy()
		sources := values.MapsAt(application.Object, "spec", "sources")
		if len(sources) > 1 && doc.GetName() != "" {
			found = append(found, appliedDocument{doc: doc, application: application, sourceIndex: doc.sourceIndex()})
		}
	}

	return found
}

// reportRefusedFiles handles the files that make a directory source of Argo CD fail, such as a file with invalid
// YAML. It replaces the documents of each such file with a single problem.
func (r *Snapshot) reportRefusedFiles() {
	for _, refused := range r.built.Refused {
		problem := r.locateRefusal(refused)
		problem.Fault = problem.WithNote(refused.Name + " applies nothing")
		if problem.RemedyText() == "" {
			problem.Fault = problem.WithFix(
				finding.Fix{Do: "move the file"},
				finding.Fix{Do: "list it under directory.exclude"},
				finding.Fix{Do: "add the comment", Copy: "# +argocd:skip-file-rendering"},
			)
		}
		if refused.Uncertain {
			problem.Fault = problem.Lower(finding.Because("only Argo CD knows whether it reads this source"))
		}

		file := r.DisplayPath(refused.File)
		r.Documents = slices.DeleteFunc(r.Documents, func(doc *Document) bool {
			return doc.File == file && doc.Built == nil
		})
		r.Documents = append(r.Documents, &Document{File: file, Problem: &problem, FailedBuild: refused.Name})
	}
}

// locateRefusal explains why Argo CD refuses a file. It prefers the parser's syntax error to the message of the
// build, because the parser knows the exact line and the usual causes.
func (r *Snapshot) locateRefusal(refused build.RefusedFile) Located {
	file := r.DisplayPath(refused.File)

	// A file of another repository cannot be read here, and keeps the message of the build.
	text, _ := fs.ReadFile(r.Files, refused.File)
	for _, doc := range documents(source{name: file, text: text}) {
		if doc.Problem != nil && doc.Problem.Position.Line >= refused.Line {
			return *doc.Problem
		}
	}

	return Located{
		Position: startOfLine(file, refused.Line),
		Code:     finding.ManifestInvalid, Message: refused.Message,
	}
}

func newApplicationKey(application map[string]any) applicationKey {
	name := values.StringAt(application, "metadata", "name")
	sources := values.At(application, "spec", "sources")

	return applicationKey(memo.Sum(name, sources))
}

// target identifies the object that the document becomes. Its namespace defaults to the Application's destination.
func (a appliedDocument) target() applicationObject {
	namespace := values.StringAt(a.application.Object, "spec", "destination", "namespace")

	return applicationObject{application: a.application, id: object.IDIn(&a.doc.Unstructured, namespace)}
}

// isAppliedByApplication reports whether the document is a readable resource that an Application applies.
func (d *Document) isAppliedByApplication() bool {
	return d.Problem == nil && deploy.KindOf(d.AppliedBy().Unstructured()) == argocd.KindApplication
}

// sourceIndex returns the index of the document's source in its Application.
func (d *Document) sourceIndex() int {
	if d.Built != nil {
		return d.Built.Source
	}

	return d.source
}
