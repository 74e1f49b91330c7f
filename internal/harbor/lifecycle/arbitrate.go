package lifecycle

import (
	"context"
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// arbitrate lets one resource manage an object: the one that has it, of two the older. Two would undo each other's changes for ever. One that
// never had it in Harbor keeps it from nobody.
func (r *Reconciler[P, R]) arbitrate(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if r.Kind.Identity == nil {
		return outcome.Continue{}
	}
	list := r.Kind.List()
	if err := r.Cached.List(ctx, list); err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonOwnedByAnother, Err: fmt.Errorf("list every %s: %w", r.Kind.Name, err)}
	}
	identity, at := r.Kind.Identity(p.object), connection.Normal(p.harbor.BaseURL)
	var owner P
	found := false
	_ = apimeta.EachListItem(list, func(item runtime.Object) error {
		other, ok := item.(P)
		if !ok || other.GetUID() == p.object.GetUID() || other.GetDeletionTimestamp() != nil || other.GetRemoteID() == "" || r.Kind.Identity(other) != identity || !before(other, p.object) {
			return nil
		}
		if r.Connections.BaseURL(ctx, other.GetNamespace(), other.GetPolicy().Harbor.HarborConnectionRef) == at {
			owner, found = other, true
		}
		return nil
	})
	if !found {
		return outcome.Continue{}
	}
	return outcome.Wait{Reason: v1alpha1.ReasonOwnedByAnother, After: reconciler.Interval, Message: fmt.Sprintf(
		"%s %s/%s already manages this object in Harbor; delete this resource, the object stays", r.Kind.Name, owner.GetNamespace(), owner.GetName())}
}

// before reports whether a resource comes before another one.
func before[P Managed](a, b P) bool {
	if has := a.GetRemoteID() != ""; has != (b.GetRemoteID() != "") {
		return has
	}
	if x, y := a.GetCreationTimestamp(), b.GetCreationTimestamp(); !x.Equal(&y) {
		return x.Before(&y)
	}
	return a.GetNamespace()+"/"+a.GetName() < b.GetNamespace()+"/"+b.GetName()
}
