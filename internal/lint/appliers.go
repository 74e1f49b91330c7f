package lint

import (
	"cmp"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Applier returns the resource that applies the document of an entry, or nil.
func (e *Entry) Applier() *unstructured.Unstructured { return e.Document.AppliedBy().Unstructured() }

// UnavailablePaths returns what the resource of an entry reads from repositories of Argo CD that are not available.
func (e *Entry) UnavailablePaths() []string {
	return e.snapshot.UnavailablePaths(e.Object.Object["spec"])
}

// ReadsThisRepository reports whether the resource of an entry makes Argo CD read the repository that is being checked.
func (e *Entry) ReadsThisRepository() bool {
	return IsArgoOwner(e.Document) && e.Parent == nil && e.snapshot.ReadByArgoCD(e.Object.Object["spec"])
}

// SkipsSubstitution reports whether Flux applies the document of an entry without replacing its variables.
func (e *Entry) SkipsSubstitution() bool {
	by := e.Applier()
	d := e.Document
	return deploy.KindOf(by) == flux.KindKustomization && d.Built != nil && !d.Built.Substituted
}

// InstalledCRDs returns the content of the crds folders, unless the release skips them.
func (e *Entry) InstalledCRDs() []*unstructured.Unstructured {
	if !e.Release.sendsCRDs(false) {
		return nil
	}
	return e.Release.Rendered.Definitions
}

// sendsCRDs reports whether an install, or with orUpgrade also an upgrade, applies the crds folders of the chart.
func (r *Release) sendsCRDs(orUpgrade bool) bool {
	if r.Applier == chartcheck.Operator {
		return false
	}
	var spec any
	if r.GitOps.Resource != nil {
		spec = r.GitOps.Resource.Object["spec"]
	}
	skipped := r.GitOps.SkipsCRDs || values.StringAt(spec, "install", "crds") == "Skip" ||
		values.At(spec, "install", "skipCRDs") == true
	return !skipped || (orUpgrade && strings.HasPrefix(values.StringAt(spec, "upgrade", "crds"), "Create"))
}

// documentServer names the API server of an entry's resource, and releaseServer that of the objects which it renders.
func documentServer(e *Entry) string { return Object{Entry: e}.server() }

func releaseServer(e *Entry) string { return e.apiServer(e.ReleaseServer()) }

func (e *Entry) apiServer(written string) string {
	if written == "" {
		return ""
	}
	return e.snapshot.Cluster(e.Cluster).APIServer(written)
}

// Scope is equal for entries that are applied together. Files outside any cluster are so only within one folder:
// the folders may be environments.
func (e *Entry) Scope() string {
	if e.Cluster != "" {
		return ""
	}
	by := e.Document.AppliedBy()
	switch {
	case by == nil:
		return path.Dir(e.Document.File)
	case deploy.KindIn(by.Object) == argocd.KindApplication && len(by.Root().Inputs) > 0:
		return path.Dir(e.snapshot.DisplayPath(by.Root().Inputs[0]))
	}
	return e.Applier().GetName()
}

// ConflictScope is equal for entries whose owners can take an object from each other. Applications
// of different environments are in different clusters already, wherever their files are.
func (e *Entry) ConflictScope() string {
	underArgoCD := IsArgoOwner(e.Document) || isApplication(e.Applier())
	if scope := e.Scope(); !underArgoCD || convention.Samples.In(scope) {
		return scope
	}
	return ""
}

// NamespaceOf returns the namespace that a namespaced object gets.
func NamespaceOf(u *unstructured.Unstructured, fallback string) string {
	return cmp.Or(u.GetNamespace(), fallback, repo.DefaultNamespace)
}

// remote names the other API server that a resource applies to, and is empty for its own.
func remote(owner *unstructured.Unstructured) string { return tools.APIServerOf(owner) }

// UsesGuessedValues reports whether the entry follows from the bare defaults of a chart that no known release installs.
func (e *Entry) UsesGuessedValues() bool {
	return e.Document.ChartFolder != "" && e.Document.Cluster == ""
}

// IsPathInOtherRepository reports whether a path that the resource of an entry cannot read is certainly one
// of another repository.
func (e *Entry) IsPathInOtherRepository(name string) bool {
	return e.snapshot.IsPathInOtherRepository(name)
}
