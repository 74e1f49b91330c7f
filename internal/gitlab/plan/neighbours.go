package plan

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Neighbours is implemented by the Facts that can read the routes, Gateways and traffic policies
// beside a release. No message may quote their content, because the caller of a webhook may be
// unable to read them.
type Neighbours interface {
	// Neighbour returns an object that a release of a namespace names. It is nil if the object is
	// missing or cannot be read.
	Neighbour(ctx context.Context, namespace string, o NamedObject) *unstructured.Unstructured
	// Neighbours returns the objects of a kind in a namespace, and false if they cannot be read.
	Neighbours(ctx context.Context, namespace string, kind schema.GroupKind) ([]*unstructured.Unstructured, bool)
}

// Surroundings returns the objects beside a release, as far as the facts reach.
func (in Inputs) Surroundings(ctx context.Context, facts Objects) gitlabchart.Surroundings {
	release := in.Resource.Release()
	beside, reads := facts.(Neighbours)
	return gitlabchart.Surroundings{
		Get: func(kind, namespace, name string) *unstructured.Unstructured {
			// The author of the resource need not be allowed to look into another namespace.
			closed := namespace != "" && namespace != release.Namespace && in.Audience != FileOwner
			if !reads || name == "" || closed {
				return nil
			}
			return beside.Neighbour(ctx, release.Namespace, NamedObject{versionGateway, kind, namespace, name, ""})
		},
		List: func(namespace string, kind schema.GroupKind) ([]*unstructured.Unstructured, bool) {
			if !reads {
				return nil, false
			}
			found, known := beside.Neighbours(ctx, namespace, kind)
			return slices.DeleteFunc(slices.Clone(found), in.Owns), known
		},
		Secret: func(name, key string) Presence {
			secret := NamedObject{versionCore, KindSecret, release.Namespace, name, key}
			for _, f := range in.Resource.named() {
				if f.object == secret ||
					(f.object.Kind == KindSecret && f.object.Name == name && in.isMissing(f.field)) {
					return Present // A structured field has its own finding.
				}
			}
			return facts.Exists(ctx, release.Namespace, secret)
		},
	}
}

// Owns reports whether an object belongs to the release.
func (in Inputs) Owns(o *unstructured.Unstructured) bool {
	owner, _ := object.ReleaseOf(o)
	return owner == in.Resource.Release()
}
