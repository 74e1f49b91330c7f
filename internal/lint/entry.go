package lint

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Entry collects the findings of one resource in one cluster. A resource that installs several Helm releases,
// such as an ApplicationSet, has one entry for each release.
type Entry struct {
	// Cluster is empty for a file that belongs to no cluster.
	Cluster string
	// Document is the manifest that declares the resource. An entry with a Parent shares the parent's document.
	Document *repo.Document
	// Parent is the release that rendered the resource, as in an app of apps. It is nil for a resource from a file.
	Parent *Entry
	// Resource names the resource. It is nil for a document that cannot be read.
	Resource *Resource
	// Object is the content of the resource. It has the default namespace if its kind has a Checker.
	Object *unstructured.Unstructured
	// Release is nil for a resource that installs no chart.
	Release *Release
	// InstalledAs is the release with which a chart folder installs itself, and whose values replace the defaults.
	// It is nil for any other entry.
	InstalledAs *Release

	Findings []Finding
	// Hidden has a reason for each finding that Hide has removed.
	Hidden []HideReason
	State  State
	// Failure is the internal error that kept the check from finishing, or nil.
	Failure error
	// LeftOver is true if Flux or Argo CD applies other files of the repository, but not this document.
	LeftOver bool
	// Surveyed is true if the cluster was only searched for releases, and not checked.
	// Most findings of such an entry are counted, but not printed.
	Surveyed bool

	// snapshot is the revision of the repository that the entry comes from.
	snapshot *repo.Snapshot
	// siblings are the objects that Parent renders and that this resource can refer to.
	siblings siblings
	// changeMasker masks the secrets of all compared revisions. It is nil outside a comparison.
	changeMasker *Masker
}

// State says how the summary counts an entry that has no error.
type State int

const (
	// Checked means that the entry passed.
	Checked State = iota
	// Skipped means that nothing checks the entry's kind, or that the user accepts that it was not checked.
	Skipped
	// Unchanged means that the release has the same inputs in the base revision, or that its render was deferred.
	Unchanged
)

// NewEntry returns an entry without findings for a document, which need not be part of the snapshot.
func NewEntry(snapshot *repo.Snapshot, doc *repo.Document, checkers Checkers) *Entry {
	return &Entry{
		Cluster:  doc.Cluster,
		Document: doc,
		Resource: checkers.identifyResource(&doc.Unstructured),
		Object:   &doc.Unstructured,
		snapshot: snapshot,
	}
}

// Root follows the Parent links to the entry whose resource is written in the repository.
func (e *Entry) Root() *Entry {
	root := e
	for root.Parent != nil {
		root = root.Parent
	}

	return root
}

// Application returns the name of the Application that an ApplicationSet generates for the release.
// It returns "" for any other resource.
func (e *Entry) Application() string {
	if e.Release == nil || e.Release.GitOps == nil {
		return ""
	}

	return e.Release.GitOps.Application
}

// Installer returns the resource that installs the release. For an ApplicationSet it is the generated Application.
func (e *Entry) Installer() *unstructured.Unstructured {
	if e.Release == nil || e.Release.GitOps == nil || e.Release.GitOps.Resource == nil {
		return e.Object
	}

	return e.Release.GitOps.Resource
}

// RenderStatus returns the status of the entry's release, or NoRenderDue if it has no release.
func (e *Entry) RenderStatus() RenderStatus {
	if e.Release == nil {
		return NoRenderDue
	}

	return e.Release.Status
}

// HasError reports whether any finding of the entry is an error.
func (e *Entry) HasError() bool {
	return slices.ContainsFunc(e.Findings, func(f Finding) bool { return f.Severity == finding.Error })
}

// HasUnknownObjects reports whether the entry's document could not be read or built, or its release was not rendered.
func (e *Entry) HasUnknownObjects() bool {
	isUnrendered := e.Release != nil && e.Release.Rendered == nil
	return e.Document.Problem != nil || isUnrendered
}

// Text returns the content of a file that a finding of the entry points into, or nil. Secrets in it are not masked.
func (e *Entry) Text(file string) []byte {
	if e.snapshot == nil {
		return nil
	}

	return e.snapshot.Text(file)
}

func (e *Entry) hasRenderedRelease() bool {
	return e.Release != nil && e.Release.Rendered != nil
}
