package lint

import (
	"path"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// Layout tells how likely it is that a document without a known applier is applied.
type Layout struct {
	// Managed says that some document has a known applier.
	Managed bool
	// Terraformed is what the repository makes besides. It is only read if it is Managed.
	Terraformed repo.Terraformed
	// Links stop Argo CD from reading the repository. They are only looked for if it does.
	Links []repo.Position
	// Releases are the folders with a chart or a resource of Flux or Argo CD.
	Releases map[string]bool
	// ReleasesOfItsOwn says that one of those lies outside the folders of samples.
	ReleasesOfItsOwn bool
	// Unlisted are the files that cannot be read, and that the applied kustomization of their folder leaves out.
	Unlisted map[string]bool
	// Undefined are the dependencies that no document defines.
	Undefined map[DependencyName]bool
	// Overlaid has, by cluster, the files of unapplied bases that other builds read too.
	Overlaid map[string]map[string]bool
	// Leftovers are the overlays and Flux Kustomizations that no cluster gets, by the name that they are checked under.
	Leftovers map[string]bool
}

// Apart reports whether a file lies away from the releases of a repository that has some.
func (l Layout) Apart(d *repo.Document) bool {
	return d.File != "" && len(l.Releases) > 0 && !l.Releases[path.Dir(d.File)]
}

// IsSample reports whether a file lies in a folder of examples or tests.
func IsSample(file string) bool { return convention.Samples.In(path.Dir(file)) }

// Applies reports whether the document of an entry is meant for a cluster. Where a repository says what it applies, other
// files are examples, fixtures and leftovers.
func (l Layout) Applies(e *Entry) bool {
	d, annotations := e.Document, e.Document.GetAnnotations()
	switch group := d.GroupVersionKind().Group; {
	case e.Parent != nil, d.Problem != nil, d.ChartFolder != "", d.GetKind() == "", d.GetAPIVersion() == "", strings.HasSuffix(group, "config.k8s.io"),
		annotations["config.kubernetes.io/local-config"] == "true", e.snapshot.Overridden(d):
		return false
	case tools.Of(e.Applier()).Role(deploy.Object{Unstructured: &d.Unstructured}) == deploy.Ignored:
		return false
	case d.Built != nil, d.AppliedBy() != nil, tools.IsResource(&d.Unstructured):
		return true
	}
	return d.Object["metadata"] != nil && !l.Managed && (!l.Apart(d) || !IsSample(d.File))
}
