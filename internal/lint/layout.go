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

// Layout holds facts about a whole repository that help to tell deployed manifests from examples, fixtures and
// leftovers. They matter for the documents that no known Kustomization or Application applies.
type Layout struct {
	// Managed is true if a known resource of Flux or Argo CD applies at least one document.
	Managed bool
	// ByFlux is true if a Flux Kustomization applies at least one document.
	ByFlux bool
	// TerraformObjects are the objects that the repository's Terraform files create. They are only read if Managed
	// is set.
	TerraformObjects repo.TerraformObjects
	// RefusedSymlinks are the symbolic links that make Argo CD refuse the repository. The list is empty unless Argo
	// CD reads it.
	RefusedSymlinks []repo.Position
	// ReleaseFolders is the set of folders that contain a chart or a resource of Flux or Argo CD.
	ReleaseFolders map[string]bool
	// HasNonSampleReleases is true if such a chart or resource lies outside the folders of examples and tests.
	HasNonSampleReleases bool
	// UnlistedFiles is the set of unreadable files that the applied kustomization of their folder does not list.
	UnlistedFiles map[string]bool
	// UndefinedDependencies is the set of dependsOn items that no document defines.
	UndefinedDependencies map[DependencyName]bool
	// OverlaidFiles holds, by cluster, the files of unapplied Kustomize bases that other builds read too.
	OverlaidFiles map[string]map[string]bool
	// Leftovers is the set of overlays and Flux Kustomizations that are applied to no cluster.
	// The keys are the cluster names that they are checked under.
	Leftovers map[string]bool
}

// likelihood says how likely it is that a document is applied to a cluster.
type likelihood int

const (
	notApplied likelihood = iota
	// mayBeApplied is for a manifest that may be applied from outside the repository, for example by an
	// Application that was created in Argo CD's web UI.
	mayBeApplied
	isApplied
)

// Applies reports whether the document of an entry is meant for a cluster.
func (l Layout) Applies(entry *Entry) bool { return l.likelihoodOf(entry) == isApplied }

// MayApply reports whether a change of an object can affect a cluster. Unlike Applies, it includes the manifests
// that may be applied from outside the repository. It excludes the objects of a chart that nothing installs.
func (l Layout) MayApply(obj Object) bool {
	switch {
	case obj.Entry.UsesGuessedValues():
		return false
	case obj.Rendered:
		return true
	case l.ByFlux && l.IsUnappliedRelease(obj.Entry):
		return false
	default:
		return l.likelihoodOf(obj.Entry) != notApplied
	}
}

// IsUnappliedRelease reports whether an entry comes from a HelmRelease in a file that nothing applies,
// although Flux or Argo CD applies other files of the repository.
func (l Layout) IsUnappliedRelease(entry *Entry) bool {
	doc := entry.Document
	isPlainFile := entry.Cluster == "" && doc.Built == nil && doc.AppliedBy() == nil
	return l.Managed && isPlainFile && deploy.KindOf(&doc.Unstructured) == flux.KindHelmRelease
}

// IsOutsideReleaseFolders reports whether the repository has charts or GitOps resources, but none in the folder
// of the document's file.
func (l Layout) IsOutsideReleaseFolders(doc *repo.Document) bool {
	return doc.File != "" && len(l.ReleaseFolders) > 0 && !l.ReleaseFolders[path.Dir(doc.File)]
}

// IsSample reports whether a file lies below a folder such as examples, docs or testdata.
func IsSample(file string) bool { return convention.Samples.In(path.Dir(file)) }

// likelihoodOf estimates whether the document of an entry is applied. The first case that matches decides.
func (l Layout) likelihoodOf(entry *Entry) likelihood {
	doc := entry.Document

	switch {
	case entry.Parent != nil:
		// A rendered resource counts as an object of the release that renders it.
		return notApplied
	case !isKubernetesObject(doc), isSkippedByApplier(entry):
		return notApplied
	case doc.Built != nil, doc.AppliedBy() != nil, tools.IsGitOpsResource(&doc.Unstructured):
		return isApplied
	case doc.Object["metadata"] == nil:
		// The configuration files of many tools have an apiVersion and a kind, but no metadata.
		return notApplied
	case l.ByFlux:
		// A Flux repository declares which files are applied, and this file is not among them.
		return notApplied
	case l.Managed, l.IsOutsideReleaseFolders(doc) && IsSample(doc.File):
		return mayBeApplied
	default:
		return isApplied
	}
}

// isKubernetesObject reports whether a document is meant for an API server, unlike a Chart.yaml or a kustomization.
func isKubernetesObject(doc *repo.Document) bool {
	if doc.Problem != nil || doc.ChartFolder != "" {
		return false
	}
	if doc.GetKind() == "" || doc.GetAPIVersion() == "" {
		return false
	}

	isToolConfig := strings.HasSuffix(doc.GroupVersionKind().Group, "config.k8s.io")
	isLocalConfig := doc.GetAnnotations()["config.kubernetes.io/local-config"] == "true"
	return !isToolConfig && !isLocalConfig
}

// isSkippedByApplier reports whether a later source of an Application replaces the document of an entry,
// or whether Flux or Argo CD ignores the document.
func isSkippedByApplier(entry *Entry) bool {
	if entry.snapshot.IsOverridden(entry.Document) {
		return true
	}

	tool := tools.ForOwner(entry.Applier())
	return tool.Role(deploy.Object{Unstructured: &entry.Document.Unstructured}) == deploy.Ignored
}
