package release

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// Workloads returns the Deployments, StatefulSets and Jobs among what was applied: what readiness is judged by.
func Workloads(changes apply.ChangeSet) []object.Ref {
	var out []object.Ref
	for _, c := range changes {
		switch object.KindKey(c.Ref.GVK) {
		case Deployments, StatefulSets, Jobs:
			if c.Action != apply.Excluded {
				out = append(out, c.Ref)
			}
		}
	}
	return out
}

// Expected returns the workloads and Jobs that were applied last.
func (r Reader) Expected(ctx context.Context, inst Instance) ([]object.Ref, error) {
	if known := r.memory.recall(inst.UID()); known.digest != "" {
		return known.workloads, nil
	}

	objects, err := r.LastApplied(ctx, inst)
	upgrading := inst.OldStatus.RanVersion() != inst.OldStatus.Version
	if err == nil && len(objects) == 0 && !upgrading {
		// The inventory also lists Jobs that were never created or are rightly gone.
		listed, unread := r.Inventory(ctx, inst)
		return slices.DeleteFunc(listed, func(ref object.Ref) bool {
			return !health.Object{Ref: ref}.IsWorkload()
		}), unread
	}

	return slices.DeleteFunc(RefsOf(objects), func(ref object.Ref) bool {
		elsewhere := ref.Namespace != "" && ref.Namespace != inst.Owner.Release.Namespace
		return elsewhere || !slices.Contains([]string{Deployments, StatefulSets, Jobs}, object.KindKey(ref.GVK))
	}), err
}

// Running returns the Deployments and StatefulSets of a release as the cluster has them, whoever applied them and
// whenever: what readiness is judged by in a pass that applies nothing.
func (r Reader) Running(ctx context.Context, owner apply.Owner) ([]object.Ref, error) {
	var out []object.Ref
	for _, kind := range []string{"Deployment", "StatefulSet"} {
		gvk := appsv1.SchemeGroupVersion.WithKind(kind)
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(gvk.GroupVersion().WithKind(kind + "List"))
		err := r.Live.List(
			ctx,
			list,
			client.InNamespace(owner.Release.Namespace),
			client.MatchingLabels(owner.Release.Labels()),
		)
		if err != nil {
			return nil, fmt.Errorf("list every %s of %s: %w", kind, owner.Release, err)
		}
		for _, o := range list.Items {
			out = append(out, object.Ref{GVK: gvk, Namespace: o.Namespace, Name: o.Name})
		}
	}

	return out, nil
}
