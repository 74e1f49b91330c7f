package fleet

import (
	"io/fs"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	gitremote "github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// renderedFacts finds what the releases above an entry render before what the repository has.
type renderedFacts struct {
	gitops.Facts
	entry      *lint.Entry
	chartFiles fs.FS
}

func (f renderedFacts) Resource(group, kind, namespace, name string) map[string]any {
	if group == argocd.Group && f.entry.HasFollowedSources() && f.entry.Object.GetName() == name {
		return f.entry.Object.Object
	}
	if u := f.entry.FindRenderedSibling(group, kind, namespace, name); u != nil {
		return u.Object
	}
	return f.Facts.Resource(group, kind, namespace, name)
}

func (f renderedFacts) Repository(url, ref string) (gitremote.Tree, error) {
	tree, err := f.Facts.Repository(url, ref)
	if err == nil && tree.Key == "" && f.chartFiles != nil {
		tree.Files = f.chartFiles
	}
	return tree, err
}

func (f renderedFacts) AppliedFromGit() bool { return f.entry.Document.AppliedBy().ReadsGit() }

func (f renderedFacts) ArgoCDController(namespace string) applicationset.Controller {
	return gitops.ArgoCDOf(f.Facts).ArgoCDController(namespace)
}

func (f renderedFacts) Expansions() *applicationset.Cache {
	return gitops.ArgoCDOf(f.Facts).Expansions()
}

func (f renderedFacts) DeclaredClusters() []applicationset.Cluster {
	return gitops.ArgoCDOf(f.Facts).DeclaredClusters()
}

func (f renderedFacts) ArgoCDHasHelm3() bool { return gitops.ArgoCDOf(f.Facts).ArgoCDHasHelm3() }

func (f renderedFacts) ObjectsAfter(application map[string]any, source int) []*unstructured.Unstructured {
	return gitops.ArgoCDOf(f.Facts).ObjectsAfter(application, source)
}
