package release

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// maxCauses is how many workloads are asked for a cause in one observation.
const maxCauses = 10

// HealthQuery selects the workloads and Jobs to judge.
type HealthQuery struct {
	// Expected should exist.
	Expected []object.Ref
	// Live are judged too, and are not read again.
	Live []*unstructured.Unstructured
	// CompletedJobs may be gone.
	CompletedJobs []v2alpha1.CompletedJob
}

// Health reads the facts that health.Judge needs, and returns its verdict.
func (r Reader) Health(ctx context.Context, inst Instance, q HealthQuery) health.Report {
	facts := health.Facts{Now: inst.Now, Objects: r.readObjects(ctx, inst, q)}
	contested := r.ContestedDrift(ctx, inst)
	before := r.memory.recall(inst.UID())
	causes := 0
	for i := range facts.Objects {
		o := &facts.Objects[i]
		o.Contested = slices.Contains(contested, o.Ref)
		existed, applied := before.existed[o.Ref]
		o.NeverCreated = applied && !existed
		if !o.Unfinished() {
			continue
		}
		o.WasRolledOut = before.rolledOut[o.Ref] == object.DigestWithoutReplicas(o.Live)
		o.Pods, o.PodsKnown = podsOf(ctx, r.Live, o.Live)
		if causes < maxCauses || o.IsJob() {
			causes++
			o.Cause = causeOf(ctx, r.Live, *o, inst.Now)
		}
	}

	if facts.NeedsAutoscalers() {
		facts.Autoscalers, facts.AutoscalersErr = apply.Autoscalers(ctx, r.Live, inst.Owner.Release.Namespace)
	}

	report := r.withMissingSecrets(ctx, inst, health.Judge(facts))

	rolledOut := map[object.Ref]string{}
	for _, row := range report.Workloads(health.Healthy) {
		rolledOut[row.Ref] = object.DigestWithoutReplicas(row.Live)
	}

	r.memory.update(inst.UID(), func(known *remembered) { known.rolledOut = rolledOut })
	return report
}

func (r Reader) readObjects(ctx context.Context, inst Instance, q HealthQuery) []health.Object {
	objects := make([]health.Object, 0, len(q.Expected))
	for _, live := range q.Live {
		objects = append(objects, health.Object{Ref: object.RefOf(live), Live: live})
	}

	for _, ref := range q.Expected {
		ref.Namespace = inst.Owner.Release.Namespace
		if slices.ContainsFunc(objects, func(o health.Object) bool { return o.Ref == ref }) {
			continue
		}
		live, err := r.get(ctx, ref)
		objects = append(objects, health.Object{
			Ref:       ref,
			Live:      live,
			Err:       client.IgnoreNotFound(err),
			Succeeded: apply.IsJob(ref) && JobCompleted(q.CompletedJobs, ref.Name),
		})
	}

	return objects
}

// get reads an object without a cache.
func (r Reader) get(ctx context.Context, ref object.Ref) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(ref.GVK)
	if err := r.Live.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live); err != nil {
		return nil, fmt.Errorf("get it: %w", err)
	}
	return live, nil
}

// tracksSecrets is false for the add-ons, which read no Secret.
func (inst Instance) tracksSecrets() bool {
	return inst.Owner.Release.Kind == plan.ReleaseKindGitLabCore
}

// MissesSecret reports whether a Secret or key that new pods must mount is missing.
func (r Reader) MissesSecret(ctx context.Context, inst Instance) (bool, error) {
	live, err := r.List(ctx, inst, inst.Owner.Release.Labels(), Deployments, StatefulSets)
	if err != nil {
		return false, err
	}
	return len(r.Health(ctx, inst, HealthQuery{Live: live}).Where(isMissingSecret)) > 0, nil
}
