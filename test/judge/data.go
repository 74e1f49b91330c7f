package judge

import (
	"context"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const claimKind = "PersistentVolumeClaim"

// unboundClaim names a claim that is still to be created or bound. A change meets bound claims in a real cluster.
func (t *trial) unboundClaim(ctx context.Context, reader client.Reader) (string, error) {
	sets, err := list(ctx, reader, "apps/v1", "StatefulSet", t.namespaces)
	if err != nil {
		return "", err
	}

	for _, set := range sets {
		if set.number("status", "readyReplicas") < set.number("spec", "replicas") {
			return set.id(), nil
		}
	}

	claims, err := list(ctx, reader, "v1", claimKind, t.namespaces)
	for _, claim := range claims {
		if claim.text("status", "phase") != "Bound" {
			return claim.id(), nil
		}
	}
	return "", err
}

// data returns the UIDs of the claims, StatefulSets, Namespaces and CRDs that are not on their way to deletion.
func (t *trial) data(ctx context.Context) (map[string]string, error) {
	uids := map[string]string{}
	terminating := map[string]bool{}
	for _, o := range t.global {
		live, err := t.get(ctx, o)
		if err != nil {
			return nil, err
		}
		if live != nil && !live.deleting() {
			uids[live.id()] = live.text("metadata", "uid")
		}
		terminating[o.id()] = live.deleting()
	}

	claims, err := list(ctx, t.cluster, "v1", claimKind, t.namespaces)
	if err != nil {
		return nil, err
	}

	sets, err := list(ctx, t.cluster, "apps/v1", "StatefulSet", t.namespaces)
	if err != nil {
		return nil, err
	}

	for _, o := range append(claims, sets...) {
		orphaned, err := t.ownerGone(ctx, o)
		if err != nil {
			return nil, err
		}
		if !o.deleting() && !orphaned && !terminating["Namespace "+o.namespace()] {
			uids[o.id()] = o.text("metadata", "uid")
		}
	}
	return uids, nil
}

// ownerGone says whether the garbage collector is about to delete an object.
func (t *trial) ownerGone(ctx context.Context, o object) (bool, error) {
	owners := o.list("metadata", "ownerReferences")
	for _, owner := range owners {
		target := reference(owner.text("apiVersion"), owner.kind(), o.namespace(), owner.text("name"))
		live, err := t.get(ctx, target.Object)
		if err != nil {
			return false, err
		}
		if live.text("metadata", "uid") == owner.text("uid") && !live.deleting() {
			return false, nil
		}
	}
	return len(owners) > 0, nil
}

// get returns the live state of an object, or nil.
func (t *trial) get(ctx context.Context, o object) (object, error) {
	live := o.reference()
	err := t.cluster.Get(ctx, client.ObjectKeyFromObject(live), live)
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return live.Object, nil
}

// snapshot is what holds and uses data at one moment.
type snapshot struct {
	uids      map[string]string
	workloads []object
}

func (t *trial) snapshot(ctx context.Context) (s snapshot, err error) {
	if s.uids, err = t.data(ctx); err == nil {
		s.workloads, err = t.workloads(ctx, t.cluster)
	}
	return s, err
}

// compare records what became of the data and the workloads.
func (o *Outcome) compare(before, after snapshot) {
	for _, id := range slices.Sorted(maps.Keys(before.uids)) {
		switch {
		case after.uids[id] == before.uids[id]:
			o.Kept = append(o.Kept, id)
			if abandoned(id, before, after) {
				o.Unmounted = append(o.Unmounted, id)
			}
		case strings.HasPrefix(id, "StatefulSet "):
			o.GoneSets = append(o.GoneSets, id)
		default:
			o.Lost = append(o.Lost, id)
		}
	}

	for _, workload := range before.workloads {
		if !after.has(workload) {
			o.Stopped = append(o.Stopped, workload.id())
		}
	}
}
