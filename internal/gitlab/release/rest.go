package release

import (
	"context"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// CheckWorkloads judges the expected objects. If they were healthy and have not changed since, they
// are not read again: their versions come from the metadata cache, so a resource at rest costs the
// API server nothing.
func (r Reader) CheckWorkloads(ctx context.Context, inst Instance, q HealthQuery) Rollout {
	seen := versions(ctx, r.metadata, q.Expected)
	ready := r.memory.recall(inst.UID()).ready
	unchanged := seen != nil && ready != nil && maps.Equal(ready, seen)
	if unchanged && (!inst.tracksSecrets() || r.secretsUnchanged(ctx, inst)) {
		return Rollout{Available: outcome.Continue{}, secretsUnchanged: true}
	}

	report := r.Health(ctx, inst, q)
	// The pod that an autoscaler has added can fail without a change of its workload.
	if len(report.Unhealthy()) > 0 || slices.ContainsFunc(report, health.Row.Unfinished) {
		seen = nil
	}

	// The versions were taken before the workloads were read: one that moved in between is read again.
	r.memory.update(inst.UID(), func(known *remembered) { known.ready = seen })
	return newRollout(report)
}

// versions returns the resource version of each workload, or nil when one is not cached.
func versions(ctx context.Context, metadata client.Reader, workloads []object.Ref) map[object.Ref]string {
	if metadata == nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	out := make(map[object.Ref]string, len(workloads))
	for _, ref := range workloads {
		live := &metav1.PartialObjectMetadata{}
		live.SetGroupVersionKind(ref.GVK)
		if err := metadata.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live); err != nil {
			return nil
		}
		out[ref] = live.ResourceVersion
	}

	return out
}

// unchanged is Memory.Unchanged, for which the replicas that an autoscaler sets are no change. The arrival of a
// Secret that the last apply missed is a change.
func (r Reader) unchanged(ctx context.Context, inst Instance, digest string) (Rest, bool) {
	known := r.memory.recall(inst.UID())
	if !HaveVersions(ctx, r.SecretVersions, "Secret", inst.Owner.Release.Namespace, known.mounts.versions) {
		return Rest{}, false
	}

	rest, unchanged := r.memory.Unchanged(ctx, r.metadata, inst.UID(), digest, inst.Now)
	if unchanged || known.digest != digest || inst.Now.Sub(known.at) >= known.lasts() {
		return rest, unchanged
	}

	prints := maps.Clone(known.prints)
	for ref, applied := range known.scalable {
		if live, err := r.get(ctx, ref); err == nil && object.DigestWithoutReplicas(live) == applied {
			prints[ref] = object.Fingerprint(live)
		}
	}

	if maps.Equal(prints, known.prints) {
		return rest, false
	}

	r.memory.update(inst.UID(), func(known *remembered) { known.prints = prints })
	return r.memory.Unchanged(ctx, r.metadata, inst.UID(), digest, inst.Now)
}

func scalableOf(changes apply.ChangeSet) map[object.Ref]string {
	out := map[object.Ref]string{}
	for _, c := range changes {
		if c.Scalable {
			out[c.Ref] = object.DigestWithoutReplicas(c.Live)
		}
	}
	return out
}

// Rest is what is left to do for a pass that has nothing to apply.
type Rest struct {
	// Workloads are those to judge.
	Workloads []object.Ref
	// Excluded names what the release may not apply, each with the reason.
	Excluded []string
	// Failed is how the last full pass ended, when it failed so short a while ago that another would end alike.
	Failed outcome.Outcome
	// PendingPrune is set while the prune has not got through.
	PendingPrune *Wanted
}

// Unchanged reports whether a pass with these inputs has nothing to apply: the last full pass had
// the same inputs, every object is as it left it, and it is recent; one that failed, more recent
// than the back-off of its failures. Reading comes from the metadata cache and costs the API server
// nothing.
func (m *Memory) Unchanged(
	ctx context.Context,
	metadata client.Reader,
	owner types.UID,
	digest string,
	now time.Time,
) (Rest, bool) {
	known := m.recall(owner)
	if metadata == nil || known.digest != digest || now.Sub(known.at) >= known.lasts() {
		return Rest{}, false
	}

	rest := Rest{
		Workloads:    known.workloads,
		Excluded:     known.excluded,
		Failed:       known.failed,
		PendingPrune: known.pendingPrune,
	}
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	for ref, left := range known.prints {
		if known.isContested(ref, now) {
			continue
		}
		live := &metav1.PartialObjectMetadata{}
		live.SetGroupVersionKind(ref.GVK)
		if err := metadata.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live); err != nil {
			return Rest{}, false
		}
		if object.Fingerprint(live) != left {
			return Rest{}, false
		}
	}

	return rest, true
}
