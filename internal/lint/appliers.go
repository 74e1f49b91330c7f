package lint

import (
	"path"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// Applier returns the Flux Kustomization, ResourceSet or Argo CD Application that applies the entry's document.
// It returns nil if the repository has no such resource.
func (e *Entry) Applier() *unstructured.Unstructured {
	return e.Document.AppliedBy().Unstructured()
}

// ReleaseOwner returns the resource that applies the objects of the entry's release. A kustomization file only
// renders its helmCharts, so their owner is the resource that builds the file, or nil if that is unknown.
func (e *Entry) ReleaseOwner() *unstructured.Unstructured {
	if e.Release != nil && e.Release.Applier == chartcheck.Kustomize {
		return e.Applier()
	}

	return e.Installer()
}

// SkipsSubstitution reports whether Flux applies the entry's document without replacing variables such as ${DOMAIN}.
func (e *Entry) SkipsSubstitution() bool {
	appliedByFlux := deploy.KindOf(e.Applier()) == flux.KindKustomization
	built := e.Document.Built
	return appliedByFlux && built != nil && !built.Substituted
}

// UsesGuessedValues reports whether the entry comes from a chart folder that no known release installs.
// Such a chart is rendered with values that may not be those that are deployed, usually its defaults.
func (e *Entry) UsesGuessedValues() bool {
	return e.Document.ChartFolder != "" && e.Document.Cluster == "" && !e.Document.InstallsItself
}

// IsSelfInstall reports whether the entry is the release of an Application that a chart folder renders, and that
// installs this folder from the checked revision.
func (e *Entry) IsSelfInstall() bool {
	isChildOfRoot := e.Parent != nil && e.Parent.Parent == nil && e.Document.ChartFolder != ""
	if !isChildOfRoot || !isApplication(e.Object) || e.Release == nil || e.Release.GitOps == nil {
		return false
	}

	source := e.Release.GitOps.Chart
	return source.Files != nil && source.Label == nil && source.Path == e.Document.ChartFolder
}

// Scope returns a key that is equal for the entries of a cluster that are applied together.
// A named cluster is a single scope. Files outside any cluster are grouped by folder or by applier,
// because folders such as staging and prod may be different environments.
func (e *Entry) Scope() string {
	if e.Cluster != "" {
		return ""
	}

	applier := e.Document.AppliedBy()
	if applier == nil {
		return path.Dir(e.Document.File)
	}

	// Everything below an app of apps belongs to the folder of the root Application.
	if deploy.KindIn(applier.Object) == argocd.KindApplication {
		if rootFiles := applier.Root().Inputs; len(rootFiles) > 0 {
			return path.Dir(e.snapshot.DisplayPath(rootFiles[0]))
		}
	}

	return e.Applier().GetName()
}

// ConflictScope returns a key that is equal for the entries of a cluster that conflict if they apply the same object.
func (e *Entry) ConflictScope() string {
	scope := e.Scope()

	// Applications of different environments are in different clusters already, so their folders do not
	// separate them. Folders of examples and tests still do.
	managedByArgoCD := IsArgoOwner(e.Document) || isApplication(e.Applier())
	if managedByArgoCD && !convention.Samples.In(scope) {
		return ""
	}

	return scope
}

// documentServerName names the API server that receives the resource of an entry.
func documentServerName(entry *Entry) string {
	return Object{Entry: entry}.serverName()
}

// releaseServerName names the API server that receives the objects of an entry's release.
func releaseServerName(entry *Entry) string {
	return entry.canonicalServerName(entry.ReleaseServer())
}

// canonicalServerName returns the same name for an Argo CD destination, whether it is written by name or by URL.
// The empty name stands for the cluster's own API server.
func (e *Entry) canonicalServerName(written string) string {
	if written == "" {
		return ""
	}

	return e.snapshot.Cluster(e.Cluster).APIServer(written)
}
