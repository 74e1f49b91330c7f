package gitlabcore

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// guardBindings holds values that would separate an instance from its data, and sends an event for a move that may be planned.
// It compares with what was last applied, so a change counts whichever object it comes through.
func (r *Reconciler) guardBindings(ctx context.Context, core *v2alpha1.GitLabCore, pl *plan.Plan, history plan.History) outcome.Outcome {
	var before binding.Set
	switch applied := core.Status.EffectiveValuesDigest == pl.ValuesDigest() && core.Status.RanVersion() == pl.Target; {
	case history.Of == core.Name && len(history.Bindings) > 0:
		before.Places = history.Bindings
	case !applied && (core.Status.RanVersion() != "" || core.Spec.AdoptHelmRelease):
		// Helm or an earlier operator applied it and left no record of the places.
		live, err := r.liveCounterparts(ctx, pl)
		if err != nil {
			return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
		}
		before = binding.Of(live, core.Namespace)
	}
	next := pl.Bindings()
	verdict := finding.Verdict{Faults: pl.BindingFaults(binding.Compare(before, next), nil)}
	if len(before.Places) > 0 {
		verdict.Add(binding.NotRead(before, next, "spec")...)
	}
	if verdict.Refused() {
		_, message := admit.Explain(verdict)
		return outcome.Refuse{Reason: v2alpha1.ReasonDataDetached, Message: message}
	}
	for _, f := range verdict.Warnings() {
		r.Engine.Events.Eventf(core, nil, corev1.EventTypeWarning, string(f.Code), "Reconcile", "%.1000s", f.Field+": "+f.Text())
	}
	return outcome.Continue{}
}

// liveCounterparts returns the live ConfigMaps and workloads that have the name of a rendered one.
func (r *Reconciler) liveCounterparts(ctx context.Context, pl *plan.Plan) ([]*unstructured.Unstructured, error) {
	c, err := r.Engine.ClientFor(pl.Release.Namespace)
	if err != nil {
		return nil, err
	}
	var out []*unstructured.Unstructured
	for _, rendered := range pl.Rendered.Objects {
		if !slices.Contains([]string{"ConfigMap", "Deployment", "StatefulSet"}, rendered.GetKind()) {
			continue
		}
		live := &unstructured.Unstructured{}
		live.SetGroupVersionKind(rendered.GroupVersionKind())
		err := c.Get(ctx, client.ObjectKey{Namespace: pl.Release.Namespace, Name: rendered.GetName()}, live)
		if client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("read %s %s to compare where its data is: %w", rendered.GetKind(), rendered.GetName(), err)
		}
		if err == nil {
			out = append(out, live)
		}
	}
	return out, nil
}
