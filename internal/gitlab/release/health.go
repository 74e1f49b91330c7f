package release

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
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
	facts.Objects = append(facts.Objects, r.deletedSecrets(ctx, inst, facts.Objects)...)
	report := health.Judge(facts)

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
			Ref: ref, Live: live, Err: client.IgnoreNotFound(err),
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

// deletedSecrets returns the Secrets that the pods of a GitLab must mount, and that existed and are gone or cannot be
// read. A Secret that never existed shows in the pods that wait for it.
func (r Reader) deletedSecrets(ctx context.Context, inst Instance, objects []health.Object) []health.Object {
	var required []secretUse
	for _, o := range objects {
		if inst.tracksSecrets() && o.IsWorkload() && o.Live != nil && readiness.Replicas(o.Live) > 0 {
			pod, _ := podSpecOf(o.Live) // The restart check reports a template that cannot be decoded.
			required = append(required, secretUses(pod, false)...)
		}
	}
	if len(required) == 0 {
		return nil
	}
	secret := func(name string, err error) health.Object {
		kind := corev1.SchemeGroupVersion.WithKind("Secret")
		return health.Object{Ref: object.Ref{GVK: kind, Namespace: inst.Owner.Release.Namespace, Name: name}, Err: err}
	}
	names, err := r.secretsOnRecord(ctx, inst, required)
	if err != nil {
		return []health.Object{secret(digestsName(inst.Owner.Release), err)}
	}
	var deleted []health.Object
	for _, name := range names {
		cached := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}}
		err := r.SecretVersions.Get(ctx, client.ObjectKey{Namespace: inst.Owner.Release.Namespace, Name: name}, cached)
		if err != nil {
			deleted = append(deleted, secret(name, client.IgnoreNotFound(err)))
		}
	}
	return deleted
}

// secretsOnRecord names the Secrets whose digests show that they have existed.
func (r Reader) secretsOnRecord(ctx context.Context, inst Instance, uses []secretUse) ([]string, error) {
	c, err := r.tenant(inst.Owner.Release.Namespace)
	if err != nil {
		return nil, err
	}
	digests, err := ReadDigests(ctx, c, inst.Owner.Release)
	if digests == nil {
		return nil, err
	}
	var names []string
	for _, use := range uses {
		if _, seen := digests.Uses[use.String()]; seen {
			names = append(names, use.Name)
		}
	}
	return union(names, nil), nil
}

// tracksSecrets is false for the add-ons, which read no Secret.
func (inst Instance) tracksSecrets() bool {
	return inst.Owner.Release.Kind == plan.ReleaseKindGitLabCore
}

// MissesSecret reports whether a Secret that the running pods must mount was deleted.
func (r Reader) MissesSecret(ctx context.Context, inst Instance) (bool, error) {
	live, err := r.List(ctx, inst, inst.Owner.Release.Labels(), Deployments, StatefulSets)
	if err != nil {
		return false, err
	}
	return len(r.Health(ctx, inst, HealthQuery{Live: live}).Where(isMissingSecret)) > 0, nil
}
