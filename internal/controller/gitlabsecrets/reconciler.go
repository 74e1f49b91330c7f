// Package gitlabsecrets reconciles GitLabSecrets resources: what is declared and missing is made, what is there stays.
//
// No rule lives here: what happens to a unit is said by secretgen, which sees the declared Secrets as they are
// at this moment, never through a cache. The one idea is that a write is only ever made on the very state it was
// decided on, guarded by the API server; whatever was made elsewhere meanwhile wins.
//
//	as a pass left it? ──yes──► nothing to ask
//	gather (live) ──► decide ──► nothing to do ─────────────────────────────────────────────┐
//	                     └► confirm the resource, decide again ► generate ► write ► decide again ► report
//	                                                                └ unfinished: come back when it is done
package gitlabsecrets

import (
	"context"
	"fmt"
	"io"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Manager is the field manager of every Secret this reconciler writes.
const Manager = "gitlabsecrets-controller"

// Reconciler makes the Secrets that GitLabSecrets resources declare.
type Reconciler struct {
	// Client reads and writes without a cache: a decision on an old state could make a value that is there.
	Client client.Client
	// TenantClient returns the client for the Secrets of a namespace; nil uses Client for them as well.
	TenantClient func(namespace string) (client.Client, error)
	// Cached reads GitLabSecrets. What it says is confirmed before anything is written.
	Cached client.Reader
	// Names knows the versions of Secrets, without their content, and may lag; nil makes every pass a full one.
	Names client.Reader
	// Keys generates what takes long, in the background.
	Keys *KeyGenerator
	// Events tells people what happened.
	Events events.EventRecorder
	// Random is the source of every value.
	Random io.Reader
	// Now is the clock.
	Now func() time.Time

	known       memory
	lastPass    rest
	expirations expirations
}

// Reconcile looks at one resource. It never waits for a key to be made: the key generator wakes it. It holds no finalizer, since
// the Secrets stay when the resource goes.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	resource := &v2alpha1.GitLabSecrets{}
	err := r.Cached.Get(ctx, req.NamespacedName, resource)
	if apierrors.IsNotFound(err) || (err == nil && !resource.DeletionTimestamp.IsZero()) {
		r.Keys.Forget(req.NamespacedName)
		r.known.forget(req.NamespacedName)
		r.lastPass.forget(req.NamespacedName)
		r.expirations.forget(req.NamespacedName)
		return ctrl.Result{}, nil
	}
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("read GitLabSecrets %s: %w", req.NamespacedName, err)
	}
	if r.unchanged(ctx, resource) && !r.expirations.outdated(req.NamespacedName, r.Now()) {
		return ctrl.Result{RequeueAfter: reconciler.Interval}, nil
	}
	p := &pass{resource: resource, now: r.Now()}
	return r.report(ctx, p, r.perform(ctx, p))
}

// perform takes the pass through its stages and returns the outcome it ends with.
func (r *Reconciler) perform(ctx context.Context, p *pass) outcome.Outcome {
	if o := r.gather(ctx, p); o.Stops() {
		return o
	}
	if !p.hasWork() {
		r.Keys.Forget(client.ObjectKeyFromObject(p.resource))
		return p.verdict(failures{})
	}
	if p.resource.Spec.Suspend {
		r.Keys.Forget(client.ObjectKeyFromObject(p.resource))
		return outcome.Wait{Reason: v2alpha1.ReasonSuspended, Message: condition.SuspendedMessage, After: reconciler.Interval}
	}
	if o := r.confirm(ctx, p); o.Stops() {
		return o
	}
	made, o := r.generate(p)
	if o.Stops() {
		return o
	}
	failed := r.write(ctx, p, p.changes(made))
	p.decide()
	r.Keys.Retain(p.resource, p.plan.Work())
	return p.verdict(failed)
}
