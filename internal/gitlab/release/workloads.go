package release

import (
	"context"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// CheckWorkloads checks the health of the expected workloads and Jobs. If they were healthy and the cache
// shows no change since, they are not read again, so an idle release puts no load on the API server.
func (r Reader) CheckWorkloads(ctx context.Context, inst Instance, query HealthQuery) Rollout {
	// The versions are taken before the objects are read, so that the next check notices a change in between.
	versions := r.cachedVersions(ctx, query.Expected)
	healthyVersions := r.memory.recall(inst.UID()).ready

	workloadsUnchanged := versions != nil && healthyVersions != nil && maps.Equal(healthyVersions, versions)
	if workloadsUnchanged && (!inst.tracksSecrets() || r.secretsUnchanged(ctx, inst)) {
		return Rollout{Available: outcome.Continue{}, secretsUnchanged: true}
	}

	report := r.Health(ctx, inst, query)

	// Only a healthy and finished rollout is remembered. A pod that an autoscaler has just added can
	// still fail without any change to its workload.
	if len(report.Unhealthy()) > 0 || slices.ContainsFunc(report, health.Row.Unfinished) {
		versions = nil
	}
	r.memory.update(inst.UID(), func(state *remembered) { state.ready = versions })

	return newRollout(report)
}

// cachedVersions returns the resource version of each workload, or nil if any of them is not in the cache.
func (r Reader) cachedVersions(ctx context.Context, workloads []object.Ref) map[object.Ref]string {
	if r.metadataCache == nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()

	versions := make(map[object.Ref]string, len(workloads))
	for _, ref := range workloads {
		cached := &metav1.PartialObjectMetadata{}
		cached.SetGroupVersionKind(ref.GVK)
		key := client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
		if err := r.metadataCache.Get(ctx, key, cached); err != nil {
			return nil
		}
		versions[ref] = cached.ResourceVersion
	}

	return versions
}

// Workloads returns the Deployments, StatefulSets and Jobs of an apply. Their health decides whether the
// release is ready.
func Workloads(changes apply.ChangeSet) []object.Ref {
	var workloads []object.Ref
	for _, change := range changes {
		if isWorkloadOrJob(change.Ref) && change.Action != apply.Excluded {
			workloads = append(workloads, change.Ref)
		}
	}
	return workloads
}

// Expected returns the workloads and Jobs that should exist, because they were applied last. After a
// restart of the operator, they come from the stored copy of that apply, or else from the inventory.
func (r Reader) Expected(ctx context.Context, inst Instance) ([]object.Ref, error) {
	if lastApply := r.memory.recall(inst.UID()); lastApply.digest != "" {
		return lastApply.workloads, nil
	}

	objects, err := r.LastApplied(ctx, inst)
	if err != nil {
		return nil, err
	}

	// The inventory is of no use during an upgrade, when it also lists pruned objects.
	upgrading := inst.OldStatus.RanVersion() != inst.OldStatus.Version
	if len(objects) == 0 && !upgrading {
		return r.inventoryWorkloads(ctx, inst)
	}

	return slices.DeleteFunc(RefsOf(objects), func(ref object.Ref) bool {
		inOtherNamespace := ref.Namespace != "" && ref.Namespace != inst.Owner.Release.Namespace
		return inOtherNamespace || !isWorkloadOrJob(ref)
	}), nil
}

// inventoryWorkloads returns the Deployments and StatefulSets in the inventory. It leaves out Jobs, since
// the inventory also lists Jobs that were never created or no longer have to exist.
func (r Reader) inventoryWorkloads(ctx context.Context, inst Instance) ([]object.Ref, error) {
	objects, err := r.Inventory(ctx, inst)
	if err != nil {
		return nil, err
	}

	return slices.DeleteFunc(objects, func(ref object.Ref) bool {
		return !health.Object{Ref: ref}.IsWorkload()
	}), nil
}

// Running returns the Deployments and StatefulSets that have the labels of a release, regardless of who
// applied them and when. A reconcile that applies nothing checks their health too.
func (r Reader) Running(ctx context.Context, owner apply.Owner) ([]object.Ref, error) {
	inNamespace := client.InNamespace(owner.Release.Namespace)
	selector := client.MatchingLabels(owner.Release.Labels())

	var workloads []object.Ref
	for _, kind := range []string{"Deployment", "StatefulSet"} {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind(kind + "List"))
		if err := r.Live.List(ctx, list, inNamespace, selector); err != nil {
			return nil, fmt.Errorf("list every %s of %s: %w", kind, owner.Release, err)
		}

		gvk := appsv1.SchemeGroupVersion.WithKind(kind)
		for _, item := range list.Items {
			workloads = append(workloads, object.Ref{GVK: gvk, Namespace: item.Namespace, Name: item.Name})
		}
	}

	return workloads, nil
}

func isWorkloadOrJob(ref object.Ref) bool {
	kind := object.KindKey(ref.GVK)
	return kind == Deployments || kind == StatefulSets || kind == Jobs
}
