package lifecycle

import (
	"context"
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
)

// others returns the cached resources of the kind but that of the pass. They must not be changed.
func (r *Reconciler[P, R]) others(ctx context.Context, p *pass[P, R]) ([]P, error) {
	list := r.Kind.List()
	if err := r.Cached.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list every %s: %w", r.Kind.Name, err)
	}
	var others []P
	_ = apimeta.EachListItem(list, func(item runtime.Object) error {
		if other, ok := item.(P); ok && other.GetUID() != p.object.GetUID() {
			others = append(others, other)
		}
		return nil
	})
	return others, nil
}

// otherManager returns the resource that has the object of a deleted one, nil for none. Its age
// does not count: a deleted resource holds its object against nobody, so a younger one may have
// adopted it since. What that one leaves in Harbor when it is deleted too stays there.
func (r *Reconciler[P, R]) otherManager(ctx context.Context, p *pass[P, R]) (Managed, error) {
	if r.Kind.Identity == nil {
		return nil, nil
	}

	others, err := r.others(ctx, p)
	for _, other := range others {
		if !owns(other) && r.Kind.Identity(other) == r.Kind.Identity(p.object) && r.sameHarborInSpec(ctx, p, other) {
			// The cache may not have the adoption yet.
			key := client.ObjectKeyFromObject(other)
			other = r.Kind.New()
			if err := r.Client.Get(ctx, key, other); client.IgnoreNotFound(err) != nil {
				return nil, fmt.Errorf("read %s %s: %w", r.Kind.Name, key, err)
			}
		}
		orphans := owns(other) && other.GetPolicy().Deletion == v1alpha1.DeletionOrphan
		if (r.active(other) || orphans) && r.sameObject(p, other) && r.sameHarbor(ctx, p, other) {
			return other, nil
		}
	}

	return nil, err
}

func (r *Reconciler[P, R]) sameHarborInSpec(ctx context.Context, p *pass[P, R], other Managed) bool {
	return r.Connections.BaseURL(
		ctx,
		other.GetNamespace(),
		other.GetPolicy().Harbor.HarborConnectionRef,
	) == connection.Normal(
		p.harbor.BaseURL,
	)
}

// wakeDeleted lets the deleted resources go that still try to delete the object which the pass has acquired.
func (r *Reconciler[P, R]) wakeDeleted(ctx context.Context, p *pass[P, R]) {
	if r.Kind.Identity == nil {
		return
	}
	others, _ := r.others(ctx, p) // They come back by themselves.
	for _, other := range others {
		if other.GetDeletionTimestamp() != nil && r.sameObject(p, other) {
			r.Wake.Enqueue(wake.Key{Kind: r.Kind.Name, Namespace: other.GetNamespace(), Name: other.GetName()})
		}
	}
}

// protection says how long an object that protects images outlasts its deleted resource.
type protection int

const (
	// notNeeded is for an object that was removed while its Project stays, or from a project without images.
	notNeeded protection = iota
	// untilProjectGoes is for one that is deleted with a project which Harbor refuses to delete.
	untilProjectGoes
	// withoutResource is for one whose project is left in Harbor, or adopted in another namespace.
	withoutResource
)

func (kept protection) explain(project string) string {
	switch kept {
	case untilProjectGoes:
		return fmt.Sprintf(
			"the rule is kept while project %q is being deleted and has repositories; to delete those, first disable the rule in Harbor",
			project,
		)
	case withoutResource:
		return fmt.Sprintf(
			"the rule still protects the repositories of project %q, which stays in Harbor after its Project is deleted",
			project,
		)
	case notNeeded:
	}
	return ""
}

// protectionOf decides by the resources that name the project in Harbor, since the one that is
// referred to may be renamed or gone.
func (r *Reconciler[P, R]) protectionOf(ctx context.Context, p *pass[P, R]) (protection, error) {
	if r.Kind.Protects == nil || !r.Kind.Protects(p.live) || p.refs.project.repositories == 0 {
		return notNeeded, nil
	}

	var projects v1alpha1.ProjectList
	if err := r.Cached.List(ctx, &projects, client.UnsafeDisableDeepCopy); err != nil {
		return notNeeded, fmt.Errorf("list every Project: %w", err)
	}

	kept := notNeeded
	if readyReason(p.object) == v1alpha1.ReasonDeletionBlocked {
		kept = withoutResource
	}

	home := projectKey(p.object).Namespace
	renamed := false
	for i := range projects.Items {
		project := &projects.Items[i]
		if project.HarborName() != p.refs.project.Name || !r.sameHarborInSpec(ctx, p, project) {
			continue
		}

		// A namespace deletes its resources one after the other.
		deleted := project.DeletionTimestamp != nil ||
			(p.namespaceDeleted != nil && project.Namespace == p.object.GetNamespace())
		switch policy := project.GetPolicy(); {
		case !deleted && project.Namespace == home && owns(project):
			return notNeeded, nil
		case deleted && policy.Deletion == v1alpha1.DeletionDelete && !policy.Harbor.Suspend && owns(project):
			kept = untilProjectGoes
		case !deleted && owns(project) && kept == notNeeded:
			kept = withoutResource
		case !deleted && project.Namespace == home && readyReason(project) != v1alpha1.ReasonConflict:
			renamed = true // It is about to get the project.
		}
	}

	if kept == notNeeded && !renamed {
		return withoutResource, nil // The Project is orphaned or suspended, and may be gone already.
	}

	return kept, nil
}

// readyReason returns the reason of the condition Ready, empty for none.
func readyReason(o Managed) string {
	if ready := apimeta.FindStatusCondition(o.GetHarborStatus().Conditions, condition.Ready); ready != nil {
		return ready.Reason
	}
	return ""
}
