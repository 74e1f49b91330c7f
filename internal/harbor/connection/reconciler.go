package connection

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/runtime/refs"
)

// checkInterval is how often a connection is checked although it did not change: its password may have.
const checkInterval = 5 * time.Minute

// Reconciler checks the connections of one kind and reports what it finds.
type Reconciler struct {
	// Client reads and writes the connections.
	Client client.Client
	// Resolver makes their clients.
	Resolver *Resolver
	// Shared says that it looks after ClusterHarborConnections.
	Shared bool
	// Wake follows their Secrets. It may be nil.
	Wake *wake.Tracker
	// Now is the clock.
	Now func() time.Time
}

// checkTimeout bounds one check with all its attempts, so that a server that says nothing holds up no other connection for long.
const checkTimeout = 15 * time.Second

// Setup adds the reconciler to a manager.
func (r *Reconciler) Setup(mgr manager.Manager, concurrency int) error {
	name, kind := "harborconnection", client.Object(&v1alpha1.HarborConnection{})
	if r.Shared {
		name, kind = "clusterharborconnection", &v1alpha1.ClusterHarborConnection{}
	}
	err := builder.ControllerManagedBy(mgr).
		Named(name).
		For(kind, builder.WithPredicates(predicate.Or(refs.SpecChanged(), UnusedChanged()))).
		WatchesRawSource(r.Wake.Source(r.kind())).
		WithOptions(refs.Options(concurrency, reconciler.FirstRetry, reconciler.Interval, nil)).
		Complete(r)
	if err != nil {
		return fmt.Errorf("build the controller %s: %w", name, err)
	}
	return nil
}

// Reconcile asks Harbor once and reports.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (ctrl.Result, error) {
	ctx = r.Wake.Begin(ctx, wake.Key{Kind: r.kind(), Namespace: req.Namespace, Name: req.Name})
	before, after, d, err := read(ctx, r.Client, req.NamespacedName)
	if err != nil {
		if apierrors.IsNotFound(err) {
			return ctrl.Result{}, nil
		}
		return ctrl.Result{}, fmt.Errorf("read connection %s: %w", req.NamespacedName, err)
	}
	if before.GetDeletionTimestamp() != nil {
		return r.finish(ctx, before, after)
	}
	if err := r.markNeverLoggedIn(ctx, before, d); apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, nil
	} else if err != nil {
		return ctrl.Result{}, err
	}
	if again, err := reconciler.EnsureFinalizer(ctx, r.Client, before, v1alpha1.Finalizer); again || err != nil {
		return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, err
	}
	after = before.DeepCopyObject().(client.Object) //nolint:forcetypeassert // the copy of an object is one
	o := r.check(ctx, d)
	status := statusOf(after)
	at := condition.Pass{Generation: after.GetGeneration(), Now: r.Now()}
	done, message := outcome.Reason(v1alpha1.ReasonAuthenticated), "Harbor answers and accepts the credentials"
	if d.spec.Credentials == nil {
		done, message = v1alpha1.ReasonReachable, "Harbor answers; without credentials nothing can be changed in it"
	}
	status.Authenticated = !o.Stops() && d.spec.Credentials != nil
	status.NeverLoggedIn = status.NeverLoggedIn && !status.Authenticated && !r.mayHaveObjects(ctx, d)
	status.Conditions = condition.Summarise(status.Conditions, at, condition.Summary{Outcome: o, Done: done, DoneMessage: message})
	status.ObservedGeneration = after.GetGeneration()
	report := reconciler.Report
	if isUnused(before) && !status.NeverLoggedIn {
		report = reconciler.ReportIntent // An address that was edited during the check must not become final.
	}
	reported, result, err := report(ctx, r.Client, before, after, o, checkInterval)
	if !reported || err != nil {
		return result, err
	}
	if o.Stops() {
		return ctrl.Result{RequeueAfter: max(result.RequeueAfter, LongPause(o))}, nil
	}
	return ctrl.Result{RequeueAfter: checkInterval}, nil
}

func (r *Reconciler) kind() string {
	if r.Shared {
		return string(v1alpha1.KindClusterHarborConnection)
	}
	return string(v1alpha1.KindHarborConnection)
}

// read gets a connection; a key without a namespace is that of a ClusterHarborConnection.
func read(ctx context.Context, from client.Reader, key client.ObjectKey) (before, after client.Object, d described, err error) {
	if key.Namespace == "" {
		c := &v1alpha1.ClusterHarborConnection{}
		if err := from.Get(ctx, key, c); err != nil {
			return nil, nil, d, err //nolint:wrapcheck // the caller wraps it
		}
		return c, c.DeepCopy(), described{identity: identity(v1alpha1.KindClusterHarborConnection, c), spec: c.Spec.HarborConnectionSpec}, nil
	}
	c := &v1alpha1.HarborConnection{}
	if err := from.Get(ctx, key, c); err != nil {
		return nil, nil, d, err //nolint:wrapcheck // the caller wraps it
	}
	return c, c.DeepCopy(), described{identity: identity(v1alpha1.KindHarborConnection, c), spec: c.Spec, secrets: c.Namespace}, nil
}

func statusOf(o client.Object) *v1alpha1.ConnectionStatus {
	if c, shared := o.(*v1alpha1.ClusterHarborConnection); shared {
		return &c.Status
	}
	return &o.(*v1alpha1.HarborConnection).Status //nolint:forcetypeassert // there are two kinds
}

// check asks Harbor whether it is there and accepts the credentials.
func (r *Reconciler) check(ctx context.Context, d described) outcome.Outcome {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	c, o := r.Resolver.dial(ctx, d)
	if o.Stops() {
		return o
	}
	ask := c.CheckLogin
	if d.spec.Credentials == nil {
		ask = c.Ping
	}
	return Outcome(ask(ctx))
}

// LongPause returns the pause that Harbor asked for with an outcome, if it exceeds the usual interval, or else zero.
func LongPause(result outcome.Outcome) time.Duration {
	wait, isWait := result.(outcome.Wait)
	if isWait && wait.Reason == v1alpha1.ReasonHarborUnavailable && wait.After > retry {
		return wait.After
	}
	return 0
}

// Outcome says what an error of Harbor means for a resource; nil is Continue.
func Outcome(err error) outcome.Outcome {
	wait := func(reason outcome.Reason) outcome.Outcome {
		return outcome.Wait{Reason: reason, Message: describeFailure(err), After: max(retry, harborclient.RetryAfter(err))}
	}
	switch {
	case err == nil:
		return outcome.Continue{}
	case harborclient.Is(err, harborclient.Invalid):
		return outcome.Refuse{Reason: v1alpha1.ReasonInvalidSpec, Message: err.Error()}
	case harborclient.Is(err, harborclient.Unauthorized):
		return wait(v1alpha1.ReasonUnauthorized)
	case harborclient.Is(err, harborclient.Forbidden):
		return wait(v1alpha1.ReasonForbidden)
	case harborclient.Is(err, harborclient.Conflict), harborclient.Is(err, harborclient.Blocked):
		return wait(v1alpha1.ReasonConflict)
	case harborclient.Is(err, harborclient.NotFound):
		return wait(v1alpha1.ReasonNotFound)
	case harborclient.Is(err, harborclient.Throttled), harborclient.Is(err, harborclient.Unavailable):
		return wait(v1alpha1.ReasonHarborUnavailable)
	}
	return outcome.Fail{Reason: v1alpha1.ReasonHarborUnavailable, Err: err}
}
