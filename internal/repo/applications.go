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

// sourced is a document as one source of an Application applies it.
type sourced struct {
	By *build.Resource
	// Source is the index of the source.
	Source   int
	Document *Document
}

// applicationKey is equal for Applications with one name and the same sources.
type applicationKey memo.Digest

func keyOfApplication(application map[string]any) applicationKey {
	return applicationKey(
		memo.Sum(values.StringAt(application, "metadata", "name"), values.At(application, "spec", "sources")),
	)
}

// Name returns that of the object which the Application makes of the document.
func (u sourced) Name() object.ID {
	return object.IDIn(&u.Document.Unstructured, values.StringAt(u.By.Object, "spec", "destination", "namespace"))
}

func (d *Document) use() (sourced, bool) {
	use := sourced{d.AppliedBy(), d.source, d}
	if d.Built != nil {
		use.Source = d.Built.Source
	}
	return use, d.Problem == nil && deploy.KindOf(use.By.Unstructured()) == argocd.KindApplication
}

// SharesSource reports whether one source of an Application applies this document and another one.
func (d *Document) SharesSource(other *Document) bool {
	first, ok := d.use()
	second, _ := other.use()
	return ok && d != other && first.By == second.By && first.Source == second.Source
}

// IsOverridden reports whether a later source of its Application replaces a document.
func (r *Snapshot) IsOverridden(d *Document) bool { return r != nil && r.overridden[d] }

// indexApplications finds the documents of the Applications that have several sources.
func (r *Snapshot) indexApplications() {
	type applied struct {
		by   *build.Resource
		name object.ID
	}
	r.manifests, r.overridden = map[applicationKey][]sourced{}, map[*Document]bool{}
	keys := map[*build.Resource]applicationKey{}
	last := map[applied]int{}
	var uses []sourced
	for _, d := range r.Documents {
		use, ok := d.use()
		if !ok || len(values.MapsAt(use.By.Object, "spec", "sources")) < 2 || d.GetName() == "" {
			continue
		}
		if _, known := keys[use.By]; !known {
			keys[use.By] = keyOfApplication(use.By.Object)
		}
		at := applied{use.By, use.Name()}
		last[at], r.manifests[keys[use.By]], uses = max(
			last[at],
			use.Source,
		), append(
			r.manifests[keys[use.By]],
			use,
		), append(
			uses,
			use,
		)
	}

	for _, use := range uses {
		r.overridden[use.Document] = last[applied{use.By, use.Name()}] > use.Source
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
		file := r.DisplayPath(p.File)
		problem := Located{Position{file, p.Line, 1}, finding.Fault{Code: finding.ManifestInvalid, Message: p.Message}}
		text, _ := fs.ReadFile(r.Files, p.File) // One of another repository has only the message of the build.
		for _, d := range documents(source{name: file, text: text}) {
			if d.Problem != nil && d.Problem.Position.Line >= p.Line {
				problem = *d.Problem // It knows the line, and the usual causes.
				break
			}
		}

		problem.Fault = problem.WithNote(p.Name + " applies nothing")
		if problem.RemedyText() == "" {
			problem.Fault = problem.WithFix(
				finding.Fix{Do: "move the file"},
				finding.Fix{Do: "list it under directory.exclude"},
				finding.Fix{Do: "add the comment", Copy: "# +argocd:skip-file-rendering"})
		}
		if p.Uncertain {
			problem.Fault = problem.Lower(finding.Because("only Argo CD knows whether it reads this source"))
		}

		r.Documents = slices.DeleteFunc(r.Documents, func(d *Document) bool { return d.File == file && d.Built == nil })
		r.Documents = append(r.Documents, &Document{File: file, Problem: &problem, FailedBuild: p.Name})
	}
}
