package lifecycle

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Reconciler looks after the resources of one kind.
type Reconciler[P Managed, R any] struct {
	Settings
	Kind Kind[P, R]
}

// pass is one look at one resource.
type pass[P Managed, R any] struct {
	// before is the resource as it was read or last written, object what becomes of it.
	before, object P
	harbor         connection.Connection
	adapter        Adapter[P, R]
	// events are sent once the status is written.
	events []event
	// again is when the resource wants to be looked at, beside its drift interval.
	again Again
}

// event is something that was done in Harbor.
type event struct{ reason, message string }

func (p *pass[P, R]) tell(reason, format string, args ...any) {
	p.events = append(p.events, event{reason, fmt.Sprintf(format, args...)})
}

// Reconcile looks at one resource.
func (r *Reconciler[P, R]) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	o := r.Kind.New()
	if err := r.Cached.Get(ctx, req.NamespacedName, o); err != nil {
		if apierrors.IsNotFound(err) {
			return ctrl.Result{}, nil
		}
		return ctrl.Result{}, fmt.Errorf("read %s %s: %w", r.Kind.Name, req.NamespacedName, err)
	}
	if o.GetDeletionTimestamp() == nil {
		if again, err := reconciler.EnsureFinalizer(ctx, r.Client, o, v1alpha1.Finalizer); again || err != nil {
			return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, err
		}
	}
	p := &pass[P, R]{before: o, object: copyOf(o)}
	if o.GetDeletionTimestamp() != nil {
		return r.finalize(ctx, p)
	}
	return r.report(ctx, p, r.perform(ctx, p))
}

func copyOf[P Managed](o P) P {
	return o.DeepCopyObject().(P) //nolint:forcetypeassert // the copy of an object is one
}

// perform takes a resource through the steps of the drawing above.
func (r *Reconciler[P, R]) perform(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if o := r.connect(ctx, p); o.Stops() {
		return o
	}
	if o := r.arbitrate(ctx, p); o.Stops() {
		return o
	}
	want, o := p.adapter.Desired(ctx, &References{settings: &r.Settings, namespace: p.object.GetNamespace(), harbor: p.harbor}, p.object)
	if o.Stops() {
		return o
	}
	id, live, o := r.find(ctx, p, want)
	if o.Stops() {
		return o
	}
	if id == "" {
		if id, live, o = r.create(ctx, p, want); o.Stops() {
			return o
		}
	}
	if o = r.update(ctx, p, id, live, want); o.Stops() || r.Kind.Publish == nil {
		return o
	}
	p.again, o = r.Kind.Publish(ctx, &Scope[P, R]{
		Object: p.object, Harbor: p.harbor, Client: r.Client, Adapter: p.adapter, Now: r.Now, Tell: p.tell,
	}, id, want)
	return o
}

// connect finds the Harbor of the resource. It is on record before the first request, and another one is refused: what was made belongs to
// the first.
func (r *Reconciler[P, R]) connect(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	var o outcome.Outcome
	p.harbor, o = r.Connections.Resolve(ctx, p.object.GetNamespace(), p.object.GetPolicy().Harbor.HarborConnectionRef)
	if o.Stops() {
		return o
	}
	status, found := p.object.GetHarborStatus(), p.harbor.Identity
	bound := status.ResolvedHarborConnection
	if bound != nil && *bound != found && p.object.GetAnnotations()[v1alpha1.AnnotationRebind] != found.UID {
		return outcome.Refuse{Reason: v1alpha1.ReasonHarborConnectionChanged, Message: fmt.Sprintf(
			"this was reconciled with %s %s (UID %s), and %s %s (UID %s) is another one; if both are the same Harbor, allow it: kubectl annotate --overwrite -n %s %s %s %s=%s",
			bound.Kind, bound.Name, bound.UID, found.Kind, found.Name, found.UID,
			p.object.GetNamespace(), r.Kind.Name, p.object.GetName(), v1alpha1.AnnotationRebind, found.UID)}
	}
	p.adapter = r.Kind.Adapter(p.harbor.Client)
	if r.Kind.Administrative != nil && r.Kind.Administrative(p.object) && !p.harbor.Administrative {
		return outcome.Refuse{Reason: v1alpha1.ReasonConnectionRefused, Message: fmt.Sprintf(
			"this concerns all of Harbor, and %s %s does not allow that to namespace %s; an administrator adds it to spec.administrativeNamespaces",
			found.Kind, found.Name, p.object.GetNamespace())}
	}
	if bound != nil && *bound == found {
		return outcome.Continue{}
	}
	if p.harbor.Deleting {
		return outcome.Wait{Reason: v1alpha1.ReasonConnectionNotFound, Message: fmt.Sprintf("%s %s is being deleted", found.Kind, found.Name), After: reconciler.Interval}
	}
	if bound != nil && !p.harbor.Administrative && (bound.Kind != found.Kind || bound.Name != found.Name) {
		// An id that another Harbor gave could be that of anything here.
		p.object.SetRemoteID("")
		status.CreationStarted, status.AppliedSecretsHash = false, ""
	}
	status.ResolvedHarborConnection = &found
	return r.record(ctx, p)
}

// find returns the object in Harbor, and an empty id where one is to be created.
func (r *Reconciler[P, R]) find(ctx context.Context, p *pass[P, R], want R) (string, R, outcome.Outcome) {
	recorded := p.object.GetRemoteID()
	id, live, err := p.adapter.Find(ctx, recorded, want)
	if harborclient.Is(err, harborclient.NotFound) && recorded != "" {
		p.tell(v1alpha1.EventDriftCorrected, "the object with id %s is gone from Harbor", recorded)
		p.object.SetRemoteID("")
		p.object.GetHarborStatus().AppliedSecretsHash = ""
		id, live, err = p.adapter.Find(ctx, "", want)
	}
	creation := r.creation(p.object)
	switch status := p.object.GetHarborStatus(); {
	case harborclient.Is(err, harborclient.NotFound) && creation == v1alpha1.CreationAdopt && recorded == "":
		return "", live, outcome.Wait{Reason: v1alpha1.ReasonNotFound, Message: "Harbor has no such object to adopt (creationPolicy Adopt)", After: reconciler.Interval}
	case harborclient.Is(err, harborclient.NotFound):
		return "", live, outcome.Continue{}
	case err != nil:
		return "", live, connection.Outcome(err)
	case id == recorded && recorded != "":
		return id, live, outcome.Continue{}
	case status.CreationStarted || p.object.GetPolicy().Deletion == "" || r.Kind.Keeps:
		// It is what an earlier pass created, or what is not made for a resource at all.
	case creation == v1alpha1.CreationCreate:
		return "", live, outcome.Refuse{Reason: v1alpha1.ReasonConflict, Message: "Harbor already has this object; to manage it, set creationPolicy to Adopt or CreateOrAdopt"}
	case !p.harbor.Administrative && r.project(p.object) == "":
		return "", live, outcome.Refuse{Reason: v1alpha1.ReasonConnectionRefused, Message: fmt.Sprintf(
			"Harbor already has this object, and %s %s does not allow namespace %s to adopt; an administrator adds it to spec.administrativeNamespaces",
			p.harbor.Identity.Kind, p.harbor.Identity.Name, p.object.GetNamespace())}
	default:
		p.tell(v1alpha1.EventAdopted, "adopted the object with id %s", id)
	}
	return id, live, r.recordID(ctx, p, id)
}

// project is the one that the object of a resource is part of.
func (r *Reconciler[P, R]) project(o P) string {
	if r.Kind.Project == nil {
		return ""
	}
	return r.Kind.Project(o)
}

func (r *Reconciler[P, R]) creation(o P) v1alpha1.CreationPolicy {
	if own := o.GetPolicy().Creation; own != "" {
		return own
	}
	return r.CreationPolicy
}

// create makes the object. That it is being made is on record before: should the answer be lost, the next pass knows what it finds for its own.
func (r *Reconciler[P, R]) create(ctx context.Context, p *pass[P, R], want R) (string, R, outcome.Outcome) {
	var none R
	status := p.object.GetHarborStatus()
	status.CreationStarted = true
	if o := r.record(ctx, p); o.Stops() {
		return "", none, o
	}
	id, err := p.adapter.Create(ctx, want)
	if e, answered := asError(err); answered && !e.Arrived {
		status.CreationStarted = false
	}
	if err != nil {
		return "", none, connection.Outcome(err)
	}
	if o := r.recordID(ctx, p, id); o.Stops() {
		return "", none, o
	}
	p.tell(v1alpha1.EventCreated, "created the object with id %s", id)
	status.AppliedSecretsHash = r.hash(p, want)
	_, live, err := p.adapter.Find(ctx, id, want)
	return id, live, connection.Outcome(err)
}

// update changes the object where it is not what is wanted.
func (r *Reconciler[P, R]) update(ctx context.Context, p *pass[P, R], id string, live, want R) outcome.Outcome {
	status, hash := p.object.GetHarborStatus(), r.hash(p, want)
	same := p.adapter.Same(live, want)
	if same && status.AppliedSecretsHash == hash {
		return outcome.Continue{}
	}
	if status.AppliedSecretsHash == hash && r.Kind.WithoutSecrets != nil {
		want = r.Kind.WithoutSecrets(want)
	}
	if err := p.adapter.Update(ctx, id, live, want); err != nil {
		return connection.Outcome(err)
	}
	if status.AppliedSecretsHash = hash; !same && status.ObservedGeneration == p.object.GetGeneration() {
		p.tell(v1alpha1.EventDriftCorrected, "the object with id %s was changed in Harbor, and is as the spec asks again", id)
	} else if len(p.events) == 0 {
		p.tell(v1alpha1.EventUpdated, "updated the object with id %s", id)
	}
	return outcome.Continue{}
}
