package lifecycle

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Reconciler looks after the resources of one kind.
type Reconciler[P Managed, R any] struct {
	Settings
	Kind Kind[P, R]

	dropped droppedWrites[R]
}

// pass is one look at one resource.
type pass[P Managed, R any] struct {
	// before is the resource as it was read or last written, object what becomes of it.
	before, object P
	harbor         connection.Connection
	adapter        Adapter[P, R]
	refs           *References
	// named are the fields that the stored spec has.
	named Fields
	// want is what the spec asks for; id and live are the object in Harbor, if there is one.
	want, live R
	id         string
	// created and acquired say that this pass made the object, or began to manage an existing one.
	created, acquired bool
	// adopted says that no record showed the acquired object as the resource's own.
	adopted bool
	// unconfirmed says why Harbor is not known to have stored an accepted update. It is nil otherwise.
	unconfirmed outcome.Outcome
	// storedInstead is the object in Harbor if an update did not store all of its fields. It is nil otherwise.
	storedInstead *R
	// successor names the resource that gets the object of a deleted one. deleted says that the object was deleted instead.
	successor string
	deleted   bool
	// found is the record of the object that a deletion has found, which may be a previous object. It is nil until then.
	found *v1alpha1.PreviousObject
	// planned is nil unless the pass only plans.
	planned *Planned
	// namespaceDeleted is set while the resource is deleted with its namespace.
	namespaceDeleted *metav1.Time
	// unwrittenIntent says that record has failed, so that object announces an action that was not taken.
	unwrittenIntent bool
	// events are sent once the status is written.
	events []notice
	// again is when the resource wants to be looked at, beside its drift interval.
	again Again
	// retry replaces the usual pause after a wait or a refusal.
	retry Again
	// watched lists the waits of this pass that a watch ends.
	watched []outcome.Wait
	// searched says that id and live are the result of a search in Harbor.
	searched bool
}

// notice is an event about something that was done in Harbor.
type notice struct{ reason, message string }

func (p *pass[P, R]) tell(reason, format string, args ...any) {
	p.events = append(p.events, notice{reason, fmt.Sprintf(format, args...)})
}

// Reconcile looks at one resource.
func (r *Reconciler[P, R]) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	key := wake.Key{Kind: r.Kind.Name, Namespace: req.Namespace, Name: req.Name}
	ctx = r.Wake.Begin(ctx, key)
	o, named, err := r.read(ctx, req.NamespacedName)
	if apierrors.IsNotFound(err) {
		r.Wake.Forget(key)
		r.dropped.forget(req.NamespacedName)
		return ctrl.Result{}, nil
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	if o.GetDeletionTimestamp() == nil {
		if again, err := reconciler.EnsureFinalizer(ctx, r.Client, o, v1alpha1.Finalizer); again || err != nil {
			return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, err
		}
	}
	p := &pass[P, R]{before: o, object: copyOf(o), named: named}
	r.migrate(p)
	if o.GetDeletionTimestamp() != nil {
		return r.finalize(ctx, p)
	}
	r.warnMisread(ctx, p)
	if o.GetPolicy().Harbor.Suspend {
		return ctrl.Result{}, r.suspend(ctx, p)
	}
	r.flag(p, v1alpha1.ConditionSuspended, "", "")
	return r.report(ctx, p, r.performInTime(ctx, p))
}

// read gets a resource from the API server. A cached one may lack the last status, and does not show which fields are named.
func (r *Reconciler[P, R]) read(ctx context.Context, key client.ObjectKey) (P, Fields, error) {
	o, stored := r.Kind.New(), &unstructured.Unstructured{}
	stored.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(r.Kind.Name))
	err := r.Client.Get(ctx, key, stored)
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(stored.Object, o)
	}
	if err != nil {
		return o, nil, fmt.Errorf("read %s %s: %w", r.Kind.Name, key, err)
	}
	return o, namedFields(stored), nil
}

func copyOf[P Managed](o P) P {
	return o.DeepCopyObject().(P) //nolint:forcetypeassert // the copy of an object is one
}

// perform takes a resource through the steps of the drawing above.
func (r *Reconciler[P, R]) perform(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	for _, step := range []func(context.Context, *pass[P, R]) outcome.Outcome{r.markReconciling, r.connect, r.desired, r.find, r.arbitrate, r.awaitLogin, r.acquire} {
		if o := step(ctx, p); o.Stops() {
			return r.applyUrgent(ctx, p, o)
		}
	}
	defer r.saveOwnership(ctx, p)
	o := r.update(ctx, p)
	if o.Stops() {
		return r.applyUrgent(ctx, p, o)
	}

	if p.unconfirmed == nil {
		r.releaseRemoved(p)
	}

	// Publish also follows an unconfirmed update, because Harbor shows the token of a new robot only once.
	if r.Kind.Publish != nil {
		p.again, o = r.Kind.Publish(ctx, r.scope(p), p.id, p.want)
	}
	if o.Stops() || p.unconfirmed == nil {
		return o
	}

	if _, refused := p.unconfirmed.(outcome.Refuse); refused {
		p.retry = r.next(p) // Drift detection and token rotation keep their schedule.
	}

	return p.unconfirmed
}

func (r *Reconciler[P, R]) scope(p *pass[P, R]) *Scope[P, R] {
	return &Scope[P, R]{
		Object: p.object, Live: p.live, Harbor: p.harbor, Client: r.Client, Adapter: p.adapter, References: p.refs, Now: r.Now, Tell: p.tell,
		Flag:       func(conditionType, reason, message string) { r.flag(p, conditionType, reason, message) },
		Record:     func(ctx context.Context) outcome.Outcome { return r.record(ctx, p) },
		Warn:       func(reason, message string) { r.emit(p.object, corev1.EventTypeWarning, reason, message) },
		RetryAfter: func(after Again) { p.retry = after },

		Created:       p.created,
		Adopted:       p.adopted,
		Planning:      p.planned != nil,
		StoredInstead: p.storedInstead,
		MarkApplied:   p.markApplied,

		RetryAtNextCheck: func() { p.retry = r.next(p) },
	}
}

func (r *Reconciler[P, R]) desired(ctx context.Context, p *pass[P, R]) (o outcome.Outcome) {
	p.want, o = p.adapter.Desired(ctx, p.refs, p.object)
	if wait, ok := o.(outcome.Wait); ok && wait.Reason == v1alpha1.ReasonDependencyNotReady {
		return p.awaitWatch(wait) // References follows each resource and Secret that it reads.
	}
	return o
}

func (r *Reconciler[P, R]) acquire(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if p.id == "" {
		return r.create(ctx, p)
	}
	o := r.claim(ctx, p)
	if p.acquired && !o.Stops() {
		r.wakeDeleted(ctx, p)
	}
	return o
}

// connect finds the Harbor of the resource. It is on record before the first request, and another one is refused: what was made belongs to
// the first.
func (r *Reconciler[P, R]) connect(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if o := r.resolve(ctx, p); o.Stops() {
		return o
	}
	status, found := p.object.GetHarborStatus(), p.harbor.Identity
	bound := status.ResolvedHarborConnection
	if bound != nil && *bound != found && !r.mayRebind(ctx, p) {
		return outcome.Refuse{Reason: v1alpha1.ReasonHarborConnectionChanged, Message: fmt.Sprintf(
			"this was reconciled with %s %s (UID %s), and %s %s (UID %s) is another one; if both are the same Harbor, allow it: kubectl annotate --overwrite -n %s %s %s %s=%s",
			bound.Kind, bound.Name, bound.UID, found.Kind, found.Name, found.UID,
			p.object.GetNamespace(), r.Kind.Name+"."+v1alpha1.GroupName, p.object.GetName(), v1alpha1.AnnotationRebind, found.UID)}
	}
	p.adapter = r.Kind.Adapter(p.harbor.Client)
	p.refs = &References{settings: &r.Settings, namespace: p.object.GetNamespace(), harbor: p.harbor, contained: r.project(p.object) != ""}
	if !p.harbor.Administrative {
		if refusal := rules.RefuseToTenant(p.object, found.Name); refusal != "" {
			return outcome.Refuse{Reason: v1alpha1.ReasonConnectionRefused, Message: refusal}
		}
	}
	if bound != nil && *bound == found {
		return outcome.Continue{}
	}
	if p.harbor.Deleting {
		return outcome.Wait{Reason: v1alpha1.ReasonConnectionNotFound, Message: fmt.Sprintf("%s %s is being deleted", found.Kind, found.Name), After: reconciler.Interval}
	}
	if bound != nil && !p.harbor.Administrative && (bound.Kind != found.Kind || bound.Name != found.Name) {
		// An id that another Harbor gave could be that of anything here.
		p.forget()
		p.own().Previous = nil
	}
	status.ResolvedHarborConnection = &found
	return r.record(ctx, p)
}

// project is the one that the object of a resource is part of.
func (r *Reconciler[P, R]) project(o P) string {
	if r.Kind.Project == nil {
		return ""
	}
	return r.Kind.Project(o)
}

// resolve reads the connection. A resource that is deleted together with the Secrets may lose them first, and then uses the last
// credentials seen.
func (r *Reconciler[P, R]) resolve(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	var o outcome.Outcome
	p.harbor, o = r.Connections.Resolve(ctx, p.object.GetNamespace(), p.object.GetPolicy().Harbor.HarborConnectionRef)
	secretGone := p.object.GetDeletionTimestamp() != nil && waitsFor(o, v1alpha1.ReasonDependencyNotReady)
	ownSecret := p.harbor.Home == p.object.GetNamespace()
	if secretGone && (ownSecret || p.harbor.Deleting) || o.Stops() && ownSecret && p.namespaceDeleted != nil {
		if p.harbor.Client = r.Connections.LastClient(p.harbor); p.harbor.Client != nil {
			return outcome.Continue{}
		}
	}
	return o
}

func waitsFor(o outcome.Outcome, reason outcome.Reason) bool {
	wait, ok := o.(outcome.Wait)
	return ok && wait.Reason == reason
}
