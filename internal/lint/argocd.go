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

// ExpandApplicationSet returns the Applications of an entry whose resource is an ApplicationSet.
func (e *Entry) ExpandApplicationSet() applicationset.Expansion {
	return gitops.Generated(e.writtenResource(), e.snapshot.Cluster(e.Cluster))
}

// Applications returns those of Generated, with one for each folder or file that a placeholder matches.
func (e *Entry) Applications() []argosource.Generated {
	return argosource.GeneratedBy(e.ExpandApplicationSet(), e.snapshot.Cluster(e.Cluster).Repository)
}

// ArgoCDController returns what the ApplicationSet of an entry is expanded with.
func (e *Entry) ArgoCDController() applicationset.Controller {
	return e.snapshot.Cluster(e.Cluster).ArgoCDController(e.writtenResource().GetNamespace())
}

func (e *Entry) writtenResource() *unstructured.Unstructured {
	if e.Parent == nil {
		return &e.Document.Unstructured
	}
	return e.Object
}

// IsArgoOwner reports whether a document is an Application or an ApplicationSet.
func IsArgoOwner(d *repo.Document) bool { return argocd.IsOwner(deploy.KindOf(&d.Unstructured)) }

// HasFollowedSources reports whether the entry is that of a rendered Application or ApplicationSet whose sources are built.
func (e *Entry) HasFollowedSources() bool {
	return e != nil && e.Parent != nil && e.snapshot.FollowsRendered(e.Object.Object)
}
