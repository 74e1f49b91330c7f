package lint

import (
	"path"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// Layout tells how likely it is that a document without a known applier is applied.
type Layout struct {
	// Managed says that some document has a known applier, and ByFlux that one of those is a Flux Kustomization.
	Managed, ByFlux bool
	// Terraformed is what the repository makes besides. It is only read if it is Managed.
	Terraformed repo.TerraformObjects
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

// IsOutsideReleaseFolders reports whether a file lies away from the releases of a repository that has some.
func (l Layout) IsOutsideReleaseFolders(d *repo.Document) bool {
	return d.File != "" && len(l.Releases) > 0 && !l.Releases[path.Dir(d.File)]
}

// IsSample reports whether a file lies in a folder of examples or tests.
func IsSample(file string) bool { return convention.Samples.In(path.Dir(file)) }

// likelihood says whether a cluster gets a document.
type likelihood int

const (
	notApplied likelihood = iota
	// mayBeApplied is a manifest that something outside the repository may apply, such as an
	// Application made in Argo CD's web UI.
	mayBeApplied
	isApplied
)

// Applies reports whether the document of an entry is meant for a cluster. Where a repository says
// what it applies, other files are examples, fixtures and leftovers.
func (l Layout) Applies(e *Entry) bool { return l.likelihoodOf(e) == isApplied }

// MayApply reports whether a change of an object can harm a cluster. That holds for what build
// prints and for the manifests that may be applied from outside, but not for the defaults of a
// chart that nothing installs.
func (l Layout) MayApply(o Object) bool {
	switch {
	case o.Entry.UsesGuessedValues():
		return false
	case o.Rendered:
		return true
	case l.ByFlux && l.IsUnappliedRelease(o.Entry):
		return false
	}
	return l.likelihoodOf(o.Entry) != notApplied
}

// IsUnappliedRelease reports whether an entry comes from a HelmRelease in a file that nothing applies,
// beside others that something does.
func (l Layout) IsUnappliedRelease(e *Entry) bool {
	d := e.Document
	isPlainFile := e.Cluster == "" && d.Built == nil && d.AppliedBy() == nil
	return l.Managed && isPlainFile && deploy.KindOf(&d.Unstructured) == flux.KindHelmRelease
}

func (l Layout) likelihoodOf(e *Entry) likelihood {
	d := e.Document
	annotations := e.Document.GetAnnotations()
	switch group := d.GroupVersionKind().Group; {
	case e.Parent != nil,
		d.Problem != nil,
		d.ChartFolder != "",
		d.GetKind() == "",
		d.GetAPIVersion() == "",
		strings.HasSuffix(group, "config.k8s.io"),
		annotations["config.kubernetes.io/local-config"] == "true",
		e.snapshot.IsOverridden(d):
		return notApplied
	case tools.ForOwner(e.Applier()).Role(deploy.Object{Unstructured: &d.Unstructured}) == deploy.Ignored:
		return notApplied
	case d.Built != nil, d.AppliedBy() != nil, tools.IsGitOpsResource(&d.Unstructured):
		return isApplied
	case d.Object["metadata"] == nil, l.ByFlux:
		return notApplied
	case l.Managed, l.IsOutsideReleaseFolders(d) && IsSample(d.File):
		return mayBeApplied
	}

	return isApplied
}
