package lifecycle

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// stalledInterval is when a refused resource is reconciled again, and a waiting one that has no drift detection.
const stalledInterval = 10 * time.Minute

// untilOwnTurn returns the time until a resource's moment in each interval, which follows from its UID. So checks
// are spread evenly, even after a restart has reconciled all resources at once. A moment that is very near is skipped.
func untilOwnTurn(uid types.UID, interval time.Duration, now time.Time) time.Duration {
	const skippedShare = 10

	sum := sha256.Sum256([]byte(uid))
	offset := time.Duration(binary.BigEndian.Uint64(sum[:])>>1) % interval

	wait := interval - (time.Duration(now.UnixNano())-offset)%interval
	if wait < interval/skippedShare {
		return wait + interval
	}
	return wait
}

// awaitWatch marks a wait that only a change in the cluster can end, and returns it. The caller must have made
// sure that this change wakes the resource, because the wait is not polled.
func (p *pass[P, R]) awaitWatch(wait outcome.Wait) outcome.Outcome {
	p.watched = append(p.watched, wait)
	return wait
}

// retryAfter returns when to reconcile again after a wait or a refusal. usual is the pause that the outcome asks for.
//
// A watched wait keeps the pace of a healthy resource. A new resource is the exception: the resources that were
// applied with it may still arrive, and no watch tells it of one that its message should suggest.
func (r *Reconciler[P, R]) retryAfter(p *pass[P, R], result outcome.Outcome, usual time.Duration) time.Duration {
	wait, isWait := result.(outcome.Wait)
	isWatched := isWait && slices.Contains(p.watched, wait)
	isNew := !owns(p.object) && r.Now().Sub(p.object.GetCreationTimestamp().Time) < reconciler.Interval

	if isWatched && !isNew {
		return cmp.Or(p.retry, r.next(p), stalledInterval)
	}
	return cmp.Or(p.retry, connection.LongPause(result), usual)
}

// awaitRival returns a wait for another resource's object, which any change of that resource interrupts.
func (r *Reconciler[P, R]) awaitRival(
	ctx context.Context, p *pass[P, R], rival Managed, wait outcome.Wait,
) outcome.Outcome {
	wake.On(ctx, anyChangeKey(r.Kind.Name, rival))

	// The rival was read before it was followed, so a change in between has woken nothing.
	current := r.Kind.New()
	err := r.Cached.Get(ctx, client.ObjectKeyFromObject(rival), current)
	if err != nil || current.GetResourceVersion() != rival.GetResourceVersion() {
		return wait
	}

	return p.awaitWatch(wait)
}

// anyChangeKey stands for any change of a resource, on which its rivals and its siblings depend.
// The plain key of a resource stands only for the fields that a reference reads.
func anyChangeKey(kind string, resource client.Object) wake.Key {
	return wake.Key{Kind: kind + "/any", Namespace: resource.GetNamespace(), Name: resource.GetName()}
}

// wakeRivals enqueues the resources that wait for the object of a changed resource.
//
//nolint:unparam // The handler requires the result.
func (r *Reconciler[P, R]) wakeRivals(_ context.Context, changed client.Object) []reconcile.Request {
	r.Wake.Changed(anyChangeKey(r.Kind.Name, changed))
	return nil
}
