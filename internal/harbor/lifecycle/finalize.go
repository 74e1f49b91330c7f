package lifecycle

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// finalize deletes the object and lets the resource go. Orphan, and a kind whose objects stay, need neither connection nor Harbor. What keeps
// an object from being deleted is said in the conditions of its resource.
func (r *Reconciler[P, R]) finalize(ctx context.Context, p *pass[P, R]) (ctrl.Result, error) {
	if o := r.delete(ctx, p); o.Stops() {
		if !r.abandoned(ctx, p, o) {
			return r.report(ctx, p, blocked(o))
		}
		logf.FromContext(ctx).Info("left in Harbor: its namespace is deleted, and the connection or its Secret went first", "id", p.object.GetRemoteID())
	}
	if err := reconciler.RemoveFinalizer(ctx, r.Client, p.object, v1alpha1.Finalizer); err != nil {
		return ctrl.Result{}, fmt.Errorf("finish the deletion: %w", err)
	}
	return ctrl.Result{}, nil
}

// abandoned reports whether a deletion waits for what cannot come any more: nothing is created in a namespace that is being deleted.
func (r *Reconciler[P, R]) abandoned(ctx context.Context, p *pass[P, R], o outcome.Outcome) bool {
	wait, waits := o.(outcome.Wait)
	if !waits || wait.Reason != v1alpha1.ReasonConnectionNotFound && wait.Reason != v1alpha1.ReasonDependencyNotReady {
		return false
	}
	var namespace corev1.Namespace
	err := r.Client.Get(ctx, client.ObjectKey{Name: p.object.GetNamespace()}, &namespace)
	return err == nil && namespace.DeletionTimestamp != nil
}

func (r *Reconciler[P, R]) delete(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	status, policy := p.object.GetHarborStatus(), p.object.GetPolicy()
	if r.Kind.Keeps || policy.Deletion != v1alpha1.DeletionDelete || status.ResolvedHarborConnection == nil {
		return outcome.Continue{}
	}
	if o := r.connect(ctx, p); o.Stops() {
		return o
	}
	if r.arbitrate(ctx, p).Stops() {
		return outcome.Continue{} // Another resource manages the object.
	}
	id := p.object.GetRemoteID()
	if id == "" && !status.CreationStarted {
		return outcome.Continue{}
	}
	name := p.object.GetName()
	if project := r.project(p.object); project != "" {
		name = project + "/" + name
	}
	want, o := p.adapter.Desired(ctx, &References{settings: &r.Settings, namespace: p.object.GetNamespace(), harbor: p.harbor}, p.object)
	if !o.Stops() || name == p.object.GetName() {
		// The id may be that of another object by now, and the answer to the creation may have been lost.
		found, _, err := p.adapter.Find(ctx, id, want)
		if harborclient.Is(err, harborclient.NotFound) {
			return outcome.Continue{}
		}
		if err != nil {
			return connection.Outcome(err)
		}
		id = found
	}
	if id == "" {
		return outcome.Continue{} // What was part of a project that is gone cannot be looked for.
	}
	return connection.Outcome(p.adapter.Delete(ctx, id, name))
}

// blocked says that a deletion waits, and for what.
func blocked(o outcome.Outcome) outcome.Outcome {
	message := ""
	switch o := o.(type) {
	case outcome.Wait:
		message = o.Message
	case outcome.Refuse:
		message = o.Message
	case outcome.Fail:
		return o
	case outcome.Continue:
	}
	return outcome.Wait{
		Reason: v1alpha1.ReasonDeletionBlocked, After: reconciler.Interval,
		Message: "not deleted in Harbor yet: " + message + "; to leave it there, set deletionPolicy to Orphan",
	}
}
