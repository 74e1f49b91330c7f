package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// How long a namespace that is being deleted waits for Harbor: briefly for an object in use, whose users go with the same namespace, and longer
// for a Harbor that may come back.
const (
	inUseGrace  = 2 * time.Minute
	outageGrace = 5 * time.Minute
)

// finalize deletes the object and lets the resource go. Orphan, and a kind whose objects stay, need neither connection nor Harbor. What keeps
// an object from being deleted is said in the conditions of its resource.
func (r *Reconciler[P, R]) finalize(ctx context.Context, p *pass[P, R]) (ctrl.Result, error) {
	if !slices.Contains(p.object.GetFinalizers(), v1alpha1.Finalizer) {
		return ctrl.Result{}, nil
	}
	if o := r.awaitSuccessor(ctx, p); o.Stops() {
		return r.report(ctx, p, o)
	}
	o := r.delete(ctx, p)
	cause := condition.Rule{}.From(o)
	if o.Stops() && !r.givesUp(p, o) {
		pending := "not deleted in Harbor yet: "
		if r.Kind.Automation != nil && r.disables(p) {
			pending = "not stopped in Harbor yet: "
		}
		wait := outcome.Wait{
			Reason: v1alpha1.ReasonDeletionBlocked, After: reconciler.Interval,
			Message: pending + cause.Message + "; to leave it there, set deletionPolicy to Orphan",
		}
		if p.namespaceDeleted != nil {
			wait.After = dependencyInterval
		} else {
			p.retry = cmp.Or(p.retry, connection.LongPause(o))
		}
		return r.report(ctx, p, wait)
	}
	if err := r.handOver(ctx, p); err != nil {
		return r.report(ctx, p, outcome.Fail{Reason: v1alpha1.ReasonDeletionBlocked, Err: err})
	}
	if bound, ok := r.Connections.Bound(ctx, p.object.GetHarborStatus().ResolvedHarborConnection); ok && bound.Home != "" {
		if err := r.store(p.object, bound).Remove(ctx, p.object.GetName()); err != nil && !apierrors.IsForbidden(err) {
			return ctrl.Result{}, err
		}
	}
	leavesAdopted := r.leavesAdopted(p) // Removing the finalizer replaces the status in memory.
	if err := reconciler.RemoveFinalizer(ctx, r.Client, p.object, v1alpha1.Finalizer); err != nil {
		return ctrl.Result{}, fmt.Errorf("finish the deletion: %w", err)
	}
	switch {
	case p.successor != "":
		r.reportHandOver(p)
	case o.Stops():
		r.reportLeft(ctx, p, cause.Message)
	case leavesAdopted:
		r.reportAdoptedLeft(ctx, p, "stays in Harbor")
	}
	return ctrl.Result{}, nil
}

// givesUp reports whether the resource goes although its object could not be deleted.
func (r *Reconciler[P, R]) givesUp(p *pass[P, R], o outcome.Outcome) bool {
	if p.namespaceDeleted == nil {
		// A connection that is deleted with its Secret will not work again.
		abandoned := p.harbor.Deleting && waitsFor(o, v1alpha1.ReasonDependencyNotReady)
		return p.object.GetPolicy().Harbor.Suspend || abandoned && r.blockedFor(p, p.object.GetDeletionTimestamp().Time, outageGrace)
	}
	if fail, ok := o.(outcome.Fail); ok && apierrors.IsForbidden(fail.Err) && p.harbor.Home == p.object.GetNamespace() {
		return true // The namespace has lost the RoleBinding that opened its Secrets.
	}
	grace := outageGrace
	switch wait, _ := o.(outcome.Wait); wait.Reason {
	case v1alpha1.ReasonConnectionNotFound, v1alpha1.ReasonDependencyNotReady:
		return true // Nothing can be created in a namespace that is being deleted.
	case v1alpha1.ReasonConflict:
		grace = inUseGrace
	}
	return r.blockedFor(p, p.namespaceDeleted.Time, grace)
}

// blockedFor reports whether a grace period has passed. It also counts from the first attempt, since the operator may have been down.
func (r *Reconciler[P, R]) blockedFor(p *pass[P, R], deleted time.Time, grace time.Duration) bool {
	ready := apimeta.FindStatusCondition(p.object.GetHarborStatus().Conditions, condition.Ready)
	return ready != nil && ready.Reason == v1alpha1.ReasonDeletionBlocked &&
		r.Now().Sub(ready.LastTransitionTime.Time) >= grace && r.Now().Sub(deleted) >= grace
}

// reportLeft tells an administrator of an object that stays. The event is in the operator's namespace, which outlives that of the resource.
func (r *Reconciler[P, R]) reportLeft(ctx context.Context, p *pass[P, R], cause string) {
	bound, _ := r.Connections.Bound(ctx, p.object.GetHarborStatus().ResolvedHarborConnection)
	message := fmt.Sprintf("%s %s is deleted, but its object with id %s is left in %s: %s", r.Kind.Name, client.ObjectKeyFromObject(p.object),
		cmp.Or(p.object.GetRemoteID(), "unknown"), cmp.Or(bound.BaseURL, "Harbor"), cause)
	logf.FromContext(ctx).Error(nil, message)
	r.emit(r.inOperatorNamespace(p.object), corev1.EventTypeWarning, v1alpha1.EventLeftInHarbor, message)
	if r.CountLeft != nil {
		r.CountLeft(r.Kind.Name)
	}
}

// inOperatorNamespace returns a reference that puts the events of a resource into the operator's namespace.
func (r *Reconciler[P, R]) inOperatorNamespace(resource P) *corev1.ObjectReference {
	return &corev1.ObjectReference{
		APIVersion: v1alpha1.GroupVersion.String(),
		Kind:       r.Kind.Name,
		Namespace:  r.Namespace,
		Name:       resource.GetName(),
		UID:        resource.GetUID(),
	}
}

// warnOfDeletion sends the kind's warning about a deleted object, if it has one.
func (r *Reconciler[P, R]) warnOfDeletion(p *pass[P, R]) {
	if r.Kind.DeletionWarning == nil {
		return
	}

	reason, message := r.Kind.DeletionWarning(p.live)
	if message == "" {
		return
	}

	if p.namespaceDeleted != nil {
		// A terminating namespace accepts no events.
		r.emit(r.inOperatorNamespace(p.object), corev1.EventTypeWarning, reason, message)
		return
	}
	r.emit(p.object, corev1.EventTypeWarning, reason, message)
}

func (r *Reconciler[P, R]) delete(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	policy := p.object.GetPolicy()
	keeps := r.keeps(p)
	unfinished := r.Kind.Unfinished != nil && r.Kind.Unfinished(p.object)
	if keeps && !unfinished || p.object.GetHarborStatus().ResolvedHarborConnection == nil || !p.mayHaveObject() {
		return outcome.Continue{}
	}
	if policy.Harbor.Suspend {
		return outcome.Refuse{Reason: v1alpha1.ReasonSuspended, Message: "spec.suspend is set"}
	}
	p.namespaceDeleted = r.namespaceDeletion(ctx, p.object)
	if o := r.connect(ctx, p); o.Stops() || !p.mayHaveObject() {
		return o
	}
	if err := r.findForDeletion(ctx, p); harborclient.Is(err, harborclient.NotFound) {
		if err := r.cleanUp(ctx, p); err != nil {
			return connection.Outcome(err)
		}

		// It went with its project, or somebody else was faster. An object that was only requested may be another's, and still there.
		hadObject := owns(p.object) || len(p.own().Previous) > 0
		p.deleted = hadObject && !keeps && p.namespaceDeleted == nil
		return outcome.Continue{}
	} else if err != nil {
		return connection.Outcome(err)
	}
	switch keeper, err := r.otherManager(ctx, p); {
	case err != nil:
		return connection.Outcome(err)
	case keeper != nil:
		r.emit(p.object, corev1.EventTypeNormal, v1alpha1.ReasonOwnedByAnother,
			fmt.Sprintf("left the object with id %s to %s %s, which manages it", p.id, r.Kind.Name, client.ObjectKeyFromObject(keeper)))
		return outcome.Continue{}
	case r.keeps(p) && unfinished:
		return connection.Outcome(r.Kind.Undo(ctx, p.harbor.Client, p.id, p.live))
	case r.keeps(p):
		return outcome.Continue{} // Harbor has a previous object again, which the resource had adopted.
	case r.disables(p):
		return r.disableObject(ctx, p)
	}
	switch protection, err := r.protectionOf(ctx, p); {
	case err != nil:
		return connection.Outcome(err)
	case protection == untilProjectGoes:
		return outcome.Wait{Reason: v1alpha1.ReasonConflict, Message: untilProjectGoes.explain(p.refs.project.Name)}
	case protection == withoutResource:
		r.reportLeft(ctx, p, withoutResource.explain(p.refs.project.Name))
		return outcome.Continue{}
	}
	switch cause, err := r.mustStay(ctx, p); {
	case err != nil && !r.blockedFor(p, p.object.GetDeletionTimestamp().Time, outageGrace):
		return connection.Outcome(err)
	case err != nil:
		r.reportLeft(ctx, p, cmp.Or(cause, err.Error()))
		return outcome.Continue{}
	case cause != "":
		r.reportLeft(ctx, p, cause)
		return outcome.Continue{}
	}
	return r.deleteObject(ctx, p)
}

// mustStay says why the object of a deleted resource has to stay in Harbor, or returns "".
func (r *Reconciler[P, R]) mustStay(ctx context.Context, p *pass[P, R]) (string, error) {
	if r.Kind.MustStay == nil || p.refs.project.repositories == 0 {
		return "", nil
	}
	return r.Kind.MustStay(ctx, r.scope(p), p.want)
}

// keeps reports whether the object of a deleted resource stays in Harbor.
func (r *Reconciler[P, R]) keeps(p *pass[P, R]) bool {
	hasSuccessor := p.successor != ""
	if hasSuccessor || r.Kind.Keeps || r.leaves(p) {
		return true
	}

	// The status of a renamed resource does not show that its predecessor has changed the object, but its record does.
	isChanged := p.departing().Effect == v1alpha1.EffectChanged
	return r.Kind.Borrowed != nil && r.Kind.Borrowed(p.object) && !isChanged
}

// namespaceDeletion is when the namespace of a resource was deleted, nil if it was not or cannot be read.
func (r *Reconciler[P, R]) namespaceDeletion(ctx context.Context, o P) *metav1.Time {
	var namespace corev1.Namespace
	_ = r.Client.Get(ctx, client.ObjectKey{Name: o.GetNamespace()}, &namespace)
	return namespace.DeletionTimestamp
}

// mayHaveObject reports whether Harbor may have an object of the resource.
func (p *pass[P, R]) mayHaveObject() bool {
	return owns(p.object) || p.object.GetHarborStatus().CreationStarted || len(p.own().Previous) > 0
}

// deleteObject deletes the object of the pass and reads it again, since an empty answer with status 200 may be that of a proxy.
func (r *Reconciler[P, R]) deleteObject(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	id := p.id
	err := p.adapter.Delete(ctx, id)
	if harborclient.Is(err, harborclient.Forbidden) && p.refs.projectGone() {
		return outcome.Continue{}
	}
	if err != nil {
		return connection.Outcome(err)
	}
	r.warnOfDeletion(p)

	switch err := r.lookUp(ctx, p, v1alpha1.PreviousObject{ID: id, Fingerprint: r.fingerprint(p.live)}); {
	case err == nil:
		return outcome.Wait{Reason: v1alpha1.ReasonHarborUnavailable, Message: "the request succeeded, but the object still exists; check any proxy in front of Harbor"}
	case harborclient.Is(err, harborclient.Unavailable):
		return connection.Outcome(err)
	}
	if p.namespaceDeleted == nil {
		p.deleted = true
		r.emit(p.object, corev1.EventTypeNormal, v1alpha1.EventDeleted, "deleted the object with id "+id)
	}
	return outcome.Continue{}
}

// findForDeletion identifies the object from the status and Harbor alone: referenced resources and Secrets may be gone.
func (r *Reconciler[P, R]) findForDeletion(ctx context.Context, p *pass[P, R]) error {
	err := harborclient.Missing("")
	switch {
	case owns(p.object):
		err = r.findRecorded(ctx, p, p.current())
	case p.object.GetHarborStatus().CreationStarted:
		err = r.findRequested(ctx, p)
	}
	for _, previous := range p.own().Previous {
		if harborclient.Is(err, harborclient.NotFound) && (previous.Fingerprint != "" || r.Kind.Fingerprint == nil) {
			err = r.findRecorded(ctx, p, previous)
		}
	}
	return err
}

// findRequested finds the object of a creation whose answer was lost.
func (r *Reconciler[P, R]) findRequested(ctx context.Context, p *pass[P, R]) error {
	// The comparison needs the values of referenced Secrets, if they still exist.
	complete, incomplete := p.adapter.Desired(ctx, p.refs, p.object)
	if err := r.findRecorded(ctx, p, p.current()); err != nil {
		return err
	}
	if !incomplete.Stops() {
		p.want = complete
	}
	if created, err := r.createdByRequest(ctx, p); created || err != nil {
		return err
	}
	r.reportLeft(ctx, p, "an object with its name exists, but nothing proves that this resource created it")
	return harborclient.Missing(p.id)
}

func (r *Reconciler[P, R]) findRecorded(ctx context.Context, p *pass[P, R], record v1alpha1.PreviousObject) error {
	p.refs.deleting = true
	if name := cmp.Or(p.own().Project, r.project(p.object)); name != "" {
		project, err := readProject(ctx, p.harbor.Client, name)
		if err != nil && !harborclient.Is(err, harborclient.NotFound) {
			return err
		}
		if p.refs.project = project; err != nil || differ(project.fingerprint, record.ProjectFingerprint) {
			p.refs.project = Project{Name: name}
		}
	}
	if p.refs.projectGone() && (!r.Kind.OutlivesProject || record.Fingerprint == "") {
		return harborclient.Missing("/projects")
	}
	p.want, _ = p.adapter.Desired(ctx, p.refs, p.object)
	err := r.lookUp(ctx, p, record)
	if err == nil {
		p.found = &record
	}
	if harborclient.Is(err, harborclient.Forbidden) && p.refs.projectGone() {
		return harborclient.Missing("/projects")
	}
	return err
}
