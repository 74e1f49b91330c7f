package release

import (
	"context"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Rest is the work that remains for a reconcile that skips the render and the apply. Most reconciles
// skip them, because a full apply of GitLab costs about a hundred writes that usually change nothing.
type Rest struct {
	// Workloads lists the workloads and Jobs whose health has to be checked.
	Workloads []object.Ref
	// Excluded names the objects that the release may not apply, each with the reason.
	Excluded []string
	// Failed is the outcome of the last apply if it failed and its back-off has not expired. Otherwise it is nil.
	Failed outcome.Outcome
	// PendingPrune is set if the last prune was incomplete and has to be repeated.
	PendingPrune *Wanted

	// finishedHooks is set if the hooks that the last apply has completed are yet to be deleted.
	finishedHooks *finishedHooks
}

// Unchanged reports whether the apply of a target can be skipped, because neither its inputs nor its
// objects have changed. If so, the caller passes the remaining work to Resume.
func (r Reader) Unchanged(ctx context.Context, inst Instance, target Target) (Rest, bool) {
	rest, unchanged := r.checkUnchanged(ctx, inst, target.digest)
	return rest, unchanged && inst.HooksDone(target.Version())
}

// ResumeRequest describes a release that needs no apply.
type ResumeRequest struct {
	Target Target
	// Rest is the result of Unchanged.
	Rest Rest
	// NotPruned lists objects that are kept although they are not rendered.
	NotPruned []object.Ref
}

// Resume replaces Apply for an unchanged release. It deletes finished hooks, repeats an incomplete prune and checks
// the workloads. During the back-off after a failed apply, it reports that failure again in place of the last two.
func (e *Engine) Resume(ctx context.Context, inst Instance, req ResumeRequest) (ApplyResult, decision.Ending) {
	e.DeleteFinishedHooks(ctx, inst, req.Rest)

	result := ApplyResult{excluded: req.Rest.Excluded}
	if req.Rest.Failed != nil {
		return result, decision.Applying.End(req.Rest.Failed)
	}

	if wanted := req.Rest.PendingPrune; wanted != nil {
		pruneRequest := PruneRequest{Target: req.Target, Keep: slices.Concat(wanted.objects, req.NotPruned)}
		result.pruned = e.prune(ctx, inst, pruneRequest, wanted.kinds)
		if result.pruned.isComplete() {
			e.Memory.update(inst.UID(), func(state *remembered) { state.pendingPrune = nil })
		}
		if result.pruned.deletedAutoscaler {
			e.Memory.ForceFullPass(inst.UID())
		}
	}

	rollout, ending := e.finishApply(ctx, inst, req.Rest.Workloads)
	result.rollout = rollout
	return result, ending
}

// checkUnchanged refines Memory.Unchanged in two ways. The arrival of a Secret or ConfigMap that the last
// apply missed counts as a change, and a replica count that an autoscaler has set does not.
func (r Reader) checkUnchanged(ctx context.Context, inst Instance, digest string) (Rest, bool) {
	lastApply := r.memory.recall(inst.UID())
	namespace := inst.Owner.Release.Namespace
	if !HaveVersions(ctx, r.SecretVersions, kindSecret, namespace, lastApply.mounts.secretVersions) {
		return Rest{}, false
	}
	if !HaveVersions(ctx, r.Live, kindConfigMap, namespace, lastApply.mounts.configMapVersions) {
		return Rest{}, false
	}

	if rest, unchanged := r.memory.Unchanged(ctx, r.metadataCache, inst.UID(), digest, inst.Now); unchanged {
		return rest, true
	}
	if !lastApply.isValidFor(digest, inst.Now) {
		return Rest{}, false
	}

	// Accept the new fingerprint of each workload that was only scaled, and then compare again.
	fingerprints := maps.Clone(lastApply.prints)
	for ref, appliedDigest := range lastApply.scalable {
		live, err := r.getLive(ctx, ref)
		if err == nil && object.DigestWithoutReplicas(live) == appliedDigest {
			fingerprints[ref] = object.Fingerprint(live)
		}
	}
	if maps.Equal(fingerprints, lastApply.prints) {
		return Rest{}, false
	}

	r.memory.update(inst.UID(), func(state *remembered) { state.prints = fingerprints })
	return r.memory.Unchanged(ctx, r.metadataCache, inst.UID(), digest, inst.Now)
}

// Unchanged reports whether the last apply is recent, had the inputs with the given digest, and left
// every object as it is now. It reads only the metadata cache, so it puts no load on the API server.
func (m *Memory) Unchanged(
	ctx context.Context, metadataCache client.Reader, owner types.UID, digest string, now time.Time,
) (Rest, bool) {
	lastApply := m.recall(owner)
	if metadataCache == nil || !lastApply.isValidFor(digest, now) {
		return Rest{}, false
	}

	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()

	for ref, fingerprint := range lastApply.prints {
		if lastApply.isContested(ref, now) {
			continue // Another controller keeps changing the object, so an apply would skip it anyway.
		}

		live := &metav1.PartialObjectMetadata{}
		live.SetGroupVersionKind(ref.GVK)
		err := metadataCache.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live)
		if err != nil || object.Fingerprint(live) != fingerprint {
			return Rest{}, false
		}
	}

	return Rest{
		Workloads:     lastApply.workloads,
		Excluded:      lastApply.excluded,
		Failed:        lastApply.failed,
		PendingPrune:  lastApply.pendingPrune,
		finishedHooks: lastApply.finishedHooks,
	}, true
}

// isValidFor reports whether the remembered apply had the same inputs and has not expired. A failed apply
// expires at the end of its back-off.
func (r *remembered) isValidFor(digest string, now time.Time) bool {
	return r.digest == digest && now.Sub(r.at) < r.lasts()
}

// scalableOf returns a digest for each applied workload whose replica count is left to others, such as
// an autoscaler. Scaling the workload does not change that digest.
func scalableOf(changes apply.ChangeSet) map[object.Ref]string {
	digests := map[object.Ref]string{}
	for _, change := range changes {
		if change.Scalable {
			digests[change.Ref] = object.DigestWithoutReplicas(change.Live)
		}
	}
	return digests
}
