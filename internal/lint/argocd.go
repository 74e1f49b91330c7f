package lint

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
)

// IsArgoOwner reports whether a document is an Argo CD Application or ApplicationSet.
func IsArgoOwner(doc *repo.Document) bool {
	return argocd.IsOwner(deploy.KindOf(&doc.Unstructured))
}

// ExpandApplicationSet runs the generators of the entry's ApplicationSet and returns the resulting Applications.
// A parameter that only a live system knows, such as the name of a cluster, becomes a placeholder.
func (e *Entry) ExpandApplicationSet() applicationset.Expansion {
	return gitops.Generated(e.resourceAsWritten(), e.snapshot.Cluster(e.Cluster))
}

// Applications is like ExpandApplicationSet, but it matches paths with placeholders against the repository.
// It returns one Application for each folder or file that matches.
func (e *Entry) Applications() []argosource.Generated {
	expansion := e.ExpandApplicationSet()
	return argosource.GeneratedBy(expansion, e.snapshot.Cluster(e.Cluster).Repository)
}

// ArgoCDController describes the controller that expands the entry's ApplicationSet.
func (e *Entry) ArgoCDController() applicationset.Controller {
	namespace := e.resourceAsWritten().GetNamespace()
	return e.snapshot.Cluster(e.Cluster).ArgoCDController(namespace)
}

// HasFollowedSources reports whether the entry is an Application or ApplicationSet that a chart renders,
// and whose Kustomize and directory sources were built too. The receiver may be nil.
func (e *Entry) HasFollowedSources() bool {
	isRenderedByChart := e != nil && e.Parent != nil
	return isRenderedByChart && e.snapshot.FollowsRendered(e.Object.Object)
}

// ReadsThisRepository reports whether the entry is an Application or ApplicationSet that makes Argo CD read
// the repository that is being checked. It is false for a resource that a chart renders.
func (e *Entry) ReadsThisRepository() bool {
	if !IsArgoOwner(e.Document) || e.Parent != nil {
		return false
	}

	return e.snapshot.ReadByArgoCD(e.Object.Object["spec"])
}

// UnavailablePaths returns the files and folders that the entry's Application or ApplicationSet reads from
// Git repositories that are not available.
func (e *Entry) UnavailablePaths() []string {
	return e.snapshot.UnavailablePaths(e.Object.Object["spec"])
}

// IsPathInOtherRepository reports whether an unavailable path certainly belongs to another repository.
// Otherwise its repository may be the checked one under a different URL.
func (e *Entry) IsPathInOtherRepository(name string) bool {
	return e.snapshot.IsPathInOtherRepository(name)
}

// resourceAsWritten returns the entry's resource as it is written or rendered, without a default namespace.
func (e *Entry) resourceAsWritten() *unstructured.Unstructured {
	if e.Parent == nil {
		return &e.Document.Unstructured
	}

	return e.Object
}

func isApplication(resource *unstructured.Unstructured) bool {
	return deploy.KindOf(resource) == argocd.KindApplication
}
