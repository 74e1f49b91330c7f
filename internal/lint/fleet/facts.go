package fleet

import (
	"io/fs"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// entryFacts answers the lookups that package gitops makes while it resolves the releases of one resource.
// It extends the facts of the repository with the objects that parent charts render. For example, a rendered
// HelmRelease can refer to a HelmRepository from the same chart.
type entryFacts struct {
	gitops.Facts
	// entry holds the resource whose releases are resolved.
	entry *lint.Entry
	// chartFiles, if not nil, replace the files of the checked repository.
	chartFiles fs.FS
}

// Resource looks up an object. The output of parent charts takes precedence over the files of the repository.
func (f entryFacts) Resource(group, kind, namespace, name string) map[string]any {
	// A rendered Application is in no file, so a lookup of its own name is answered here.
	if group == argocd.Group && f.entry.HasFollowedSources() && f.entry.Object.GetName() == name {
		return f.entry.Object.Object
	}

	if sibling := f.entry.FindRenderedSibling(group, kind, namespace, name); sibling != nil {
		return sibling.Object
	}

	return f.Facts.Resource(group, kind, namespace, name)
}

// Repository returns the files of a Git repository at a revision.
func (f entryFacts) Repository(url, ref string) (remote.Tree, error) {
	tree, err := f.Facts.Repository(url, ref)
	if err != nil {
		return tree, err
	}

	isCheckedRepository := tree.Key == ""
	if isCheckedRepository && f.chartFiles != nil {
		tree.Files = f.chartFiles
	}

	return tree, nil
}

// AppliedFromGit reports whether the resource is certainly applied from the unmodified files of a commit.
func (f entryFacts) AppliedFromGit() bool {
	return f.entry.Document.AppliedBy().ReadsGit()
}

// BuildTarget describes how the owner of a kustomization file applies the objects that the file builds.
func (f entryFacts) BuildTarget() objectcheck.Target {
	if f.entry == nil {
		return gitops.TargetOf(nil)
	}

	return gitops.TargetOf(f.entry.Applier())
}

// Inflation returns the Kustomize build around the helmCharts of a kustomization file, or nil for other resources.
func (f entryFacts) Inflation() *build.Inflation {
	if f.entry == nil || f.entry.Parent != nil || f.entry.Document.Built == nil {
		return nil
	}

	return f.entry.Document.Built.Inflation
}

// The methods below forward the optional interface gitops.ArgoCDFacts, which embedding gitops.Facts would hide.
var _ gitops.ArgoCDFacts = entryFacts{}

func (f entryFacts) ArgoCDController(namespace string) applicationset.Controller {
	return gitops.ArgoCDOf(f.Facts).ArgoCDController(namespace)
}

func (f entryFacts) Expansions() *applicationset.Cache {
	return gitops.ArgoCDOf(f.Facts).Expansions()
}

func (f entryFacts) DeclaredClusters() []applicationset.Cluster {
	return gitops.ArgoCDOf(f.Facts).DeclaredClusters()
}

func (f entryFacts) ArgoCDHasHelm3() bool {
	return gitops.ArgoCDOf(f.Facts).ArgoCDHasHelm3()
}

func (f entryFacts) ObjectsAfter(application map[string]any, source int) []*unstructured.Unstructured {
	return gitops.ArgoCDOf(f.Facts).ObjectsAfter(application, source)
}
