package release

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// maxDiagnoses limits how many unfinished objects one health check diagnoses, because a diagnosis may
// list events. Jobs are diagnosed even beyond the limit.
const maxDiagnoses = 10

// HealthQuery selects the workloads and Jobs whose health is checked.
type HealthQuery struct {
	// Expected lists the objects that should exist.
	Expected []object.Ref
	// Live holds objects that the caller has already read. They are checked too, and not read again.
	Live []*unstructured.Unstructured
	// CompletedJobs lists the Jobs that have succeeded, and therefore no longer have to exist.
	CompletedJobs []v2alpha1.CompletedJob
}

// Health reports the health of the selected workloads and Jobs, and any mounts that their pods miss.
// It gathers the facts from the cluster, and leaves the decision to the pure function health.Judge.
func (r Reader) Health(ctx context.Context, inst Instance, query HealthQuery) health.Report {
	facts := r.readHealthFacts(ctx, inst, query)
	report := r.withMissingMounts(ctx, inst, health.Judge(facts))

	// With these digests, the next check can tell a workload that was only scaled from a new rollout.
	rolledOut := map[object.Ref]string{}
	for _, row := range report.Workloads(health.Healthy) {
		rolledOut[row.Ref] = object.DigestWithoutReplicas(row.Live)
	}
	r.memory.update(inst.UID(), func(state *remembered) { state.rolledOut = rolledOut })

	return report
}

// MissesSecret reports whether a Secret or key that new pods must mount is missing.
func (r Reader) MissesSecret(ctx context.Context, inst Instance) (bool, error) {
	workloads, err := r.List(ctx, inst, inst.Owner.Release.Labels(), Deployments, StatefulSets)
	if err != nil {
		return false, err
	}

	report := r.Health(ctx, inst, HealthQuery{Live: workloads})
	return slices.ContainsFunc(report.Where(isMissingMount), health.Row.IsSecret), nil
}

// readHealthFacts reads the selected objects and adds their history from the last apply. To save
// requests, it reads pods and events only for objects that are not yet rolled out or complete.
func (r Reader) readHealthFacts(ctx context.Context, inst Instance, query HealthQuery) health.Facts {
	facts := health.Facts{Now: inst.Now, Objects: r.readObjects(ctx, inst, query)}
	r.markNeverServed(ctx, inst, facts.Objects)

	contested := r.ContestedDrift(ctx, inst)
	lastApply := r.memory.recall(inst.UID())

	diagnoses := 0
	for i := range facts.Objects {
		obj := &facts.Objects[i]
		obj.Contested = slices.Contains(contested, obj.Ref)

		existed, attempted := lastApply.existed[obj.Ref]
		obj.NeverCreated = attempted && !existed

		if !obj.Unfinished() {
			continue
		}

		obj.WasRolledOut = lastApply.rolledOut[obj.Ref] == object.DigestWithoutReplicas(obj.Live)
		obj.Pods, obj.PodsKnown = podsOf(ctx, r.Live, obj.Live)
		if diagnoses < maxDiagnoses || obj.IsJob() {
			diagnoses++
			obj.Cause = causeOf(ctx, r.Live, *obj, inst.Now)
		}
	}

	if facts.NeedsAutoscalers() {
		facts.Autoscalers, facts.AutoscalersErr = apply.Autoscalers(ctx, r.Live, inst.Owner.Release.Namespace)
	}

	return facts
}

// readObjects returns an entry for each object of the query, even if the object is missing or unreadable.
func (r Reader) readObjects(ctx context.Context, inst Instance, query HealthQuery) []health.Object {
	objects := make([]health.Object, 0, len(query.Expected))
	for _, live := range query.Live {
		objects = append(objects, health.Object{Ref: object.RefOf(live), Live: live})
	}

	for _, ref := range query.Expected {
		ref.Namespace = inst.Owner.Release.Namespace
		alreadyRead := slices.ContainsFunc(objects, func(obj health.Object) bool { return obj.Ref == ref })
		if alreadyRead {
			continue
		}

		live, err := r.getLive(ctx, ref)
		objects = append(objects, health.Object{
			Ref:       ref,
			Live:      live,
			Err:       client.IgnoreNotFound(err),
			Succeeded: apply.IsJob(ref) && JobCompleted(query.CompletedJobs, ref.Name),
		})
	}

	return objects
}
