package apply

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/boundary"
)

// Apply brings the objects to the cluster one by one in the order given, each by a server-side apply with forced
// ownership, and returns what became of each in that order. The objects are not changed. One that fails stops no other.
//
// Definitions and RBAC are skipped, and what a release may not touch is excluded (see package boundary): both are left
// alone, and the pass goes on without them. An object of another owner is never taken over (see foreign). Namespaced
// objects without a namespace go to the owner's; a namespace on a cluster-scoped object is dropped, the cluster being
// asked which kind is which. Objects in the owner's namespace get a controller reference, except those that outlive the
// owner: kept ones, claims on volumes and guarded Secrets. The replicas of a workload are left to its autoscaler. A Job that
// exists is not sent again, unless its rendered spec has changed.
//
// A caller must not prune in a pass in which Failed is not empty, some object could not be decoded, or the cluster's
// APIs could be read only in part: the list of what to keep would not be what it seems.
func (e *Engine) Apply(ctx context.Context, owner Owner, objects []*unstructured.Unstructured, opts Options) ChangeSet {
	changes := make(ChangeSet, 0, len(objects))
	ownerErr := owner.check()
	scopes := newScopes(e.Client.RESTMapper())
	var err error
	opts.autoscaled, err = e.autoscaled(ctx, owner, objects)
	opts.autoscalersUnknown = apierrors.IsForbidden(err)
	for _, u := range objects {
		ref := object.RefOf(u)
		if ownerErr != nil {
			changes = append(
				changes,
				Change{
					Ref:    ref,
					Action: Failed,
					Err:    &Error{Ref: ref, Class: Refused, Text: ownerErr.Error(), Err: ownerErr},
				},
			)
			continue
		}
		if err != nil && !opts.autoscalersUnknown && hasReplicas(u) {
			changes = append(changes, failed(ref, "applied", err))
			continue
		}
		if change := e.applyOne(ctx, owner, u, opts, scopes); change.Action != "" {
			changes = append(changes, change)
		}
	}
	return changes
}

// applyOne decides whether and where an object goes, and sends it.
func (e *Engine) applyOne(
	ctx context.Context,
	owner Owner,
	u *unstructured.Unstructured,
	opts Options,
	scopes *scopes,
) Change {
	ref := object.RefOf(u)
	if why, never := object.NeverApplied(u); never {
		return Change{Ref: ref, Action: Skipped, Reason: why}
	}
	if err := ctx.Err(); err != nil {
		return failed(ref, "applied", err)
	}
	if ref.Name == "" {
		text := fmt.Sprintf(
			"a %s has no metadata.name; generated names cannot be applied twice. Give it a name in the chart.",
			ref.GVK.Kind,
		)
		return Change{Ref: ref, Action: Failed, Err: &Error{Ref: ref, Class: Refused, Text: text}}
	}
	namespaced, err := scopes.namespaced(ref.GVK)
	if err != nil {
		return failed(ref, "applied", err)
	}
	if refusal := boundary.Check(owner.Release, u, namespaced); refusal != nil {
		return Change{Ref: ref, Action: Excluded, Reason: refusal.Text}
	}
	desired := request{Unstructured: prepare(u, owner, place{namespaced: namespaced})}
	desired.autoscaled = slices.ContainsFunc(opts.autoscaled, object.RefOf(desired.Unstructured).Same)
	if opts.guarded(object.RefOf(desired.Unstructured)) {
		desired = request{Unstructured: prepare(u, owner, place{namespaced: namespaced, guarded: true}), guarded: true}
	}
	desired.autoscalersUnknown = opts.autoscalersUnknown
	desired.revertsUndo = opts.RevertsUndo
	desired.adjustJob = opts.AdjustJob
	desired.inInventory = opts.InInventory
	desired.completed = IsJob(ref) && slices.Contains(opts.CompletedJobs, ref.Name)
	return e.send(ctx, owner, desired)
}

// request is an object as it is to be applied.
type request struct {
	*unstructured.Unstructured
	// guarded says that it is a Secret whose existing keys stay, autoscaled that an autoscaler sets its replicas.
	guarded, autoscaled bool
	// completed says that it is a Job that has succeeded.
	completed bool
	// These are the fields of Options.
	autoscalersUnknown bool
	revertsUndo        func(*unstructured.Unstructured) bool
	adjustJob          func(job, live *unstructured.Unstructured)
	inInventory        func(object.Ref) bool
}

// send reads the live object, decides whether it may be written and writes it; after a conflict, and once after it took
// over an edit that cannot be merged with, it does so again.
func (e *Engine) send(ctx context.Context, owner Owner, desired request) Change {
	ref := object.RefOf(desired.Unstructured)
	reclaimed := desired.guarded
	var err error
	var live *unstructured.Unstructured
	for range attempts {
		if live, err = e.live(ctx, ref); err != nil {
			return failed(ref, "applied", err)
		}
		if live != nil {
			if other := foreign(owner, e.Manager, ref, live); other != nil {
				if desired.mayBeOverwritten(live) {
					other.Hint = hintOverwritten(owner, desired.Unstructured)
				}
				return Change{
					Ref:       ref,
					Action:    Foreign,
					Reason:    other.Error(),
					Err:       other,
					Transient: other.Hint == hintForeignEarlier,
				}
			}
		}
		var stored *unstructured.Unstructured
		switch {
		case live == nil && desired.completed:
			return Change{}
		case isSameJob(desired.Unstructured, live):
			stored, err = e.adoptJob(ctx, owner, desired.Unstructured, live)
		default:
			stored, err = e.inheritAndWrite(ctx, desired, live)
		}
		if err == nil {
			change := outcomeOf(ref, live, stored, e.Manager)
			change.Scalable = desired.isScalable(stored)
			return change
		}
		if lookedOutdated(err) {
			continue
		}
		if e.dryRun && e.passesAfterTakeover(ctx, desired.Unstructured, live, err) {
			return Change{Ref: ref, Action: Configured, Live: live}
		}
		if reclaimed || !e.takeOverConflicts(ctx, desired.Unstructured, live, err) {
			break
		}
		reclaimed = true
	}
	change := failed(ref, "applied", err)
	change.Absent = live == nil
	return change
}

// live returns the object as it is stored, nil when it is not there.
func (e *Engine) live(ctx context.Context, ref object.Ref) (*unstructured.Unstructured, error) {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(ref.GVK)
	err := e.Client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, u)
	switch {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read it before writing: %w", err)
	}
	return u, nil
}

// write sends the object and returns it as stored. What was found there is named by its UID, so an object that was
// deleted and made by somebody else in between is read again rather than taken over. A guarded Secret that was not
// there is created rather than applied, so that one made in between is not overwritten.
func (e *Engine) write(
	ctx context.Context,
	desired request,
	live *unstructured.Unstructured,
) (*unstructured.Unstructured, error) {
	sent := desired.DeepCopy()
	if desired.adjustJob != nil && IsJob(object.RefOf(sent)) {
		desired.adjustJob(sent, live)
	}
	if live == nil && desired.guarded {
		if err := e.Client.Create(ctx, sent, client.FieldOwner(e.Manager)); err != nil {
			return nil, fmt.Errorf("create it: %w", err)
		}
		return sent, nil
	}
	if live != nil {
		sent.SetUID(live.GetUID())
		if e.dryRun {
			withLiveStrategy(sent, live)
		}
		if desired.guarded {
			keepExisting(sent, live, e.Manager)
		}
		if desired.hasAutoscaler(live) {
			if err := e.leaveReplicas(ctx, sent, live); err != nil {
				return nil, err
			}
		}
	}
	err := e.Client.Apply(
		ctx,
		client.ApplyConfigurationFromUnstructured(sent),
		client.FieldOwner(e.Manager),
		client.ForceOwnership,
	)
	if err != nil {
		return nil, fmt.Errorf("apply it: %w", err)
	}
	return sent, nil
}

// outcomeOf names what a successful write did.
func outcomeOf(ref object.Ref, live, stored *unstructured.Unstructured, manager string) Change {
	change := Change{Ref: ref, Live: stored}
	switch {
	case live == nil:
		change.Action = Created
	case sameContent(live, stored):
		change.Action = Unchanged
	default:
		change.Action, change.Edits = Configured, edits(live, stored, manager)
		change.Before = object.Fingerprint(live)
		change.ReplacesPods = diff.StartsRollout(live, stored)
	}
	if stored.GetDeletionTimestamp() != nil {
		change.Reason = "it is being deleted; it is recreated afterwards"
	}
	return change
}

// failed turns an error into the change it means.
func failed(ref object.Ref, verb string, err error) Change {
	explained := explain(ref, verb, err)
	return Change{Ref: ref, Action: Failed, Err: explained, Transient: explained.Class == Transient}
}
