package release

import (
	"context"
	"fmt"
	"slices"
	"sync"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Baseline is what a release was last applied as, for the check of its next plan. It compares with
// that and not with an earlier spec, so a change counts whichever object it comes through.
type Baseline struct {
	reader Reader
	inst   Instance
	facts  plan.Facts

	once    sync.Once
	last    lastApplied
	lastErr error
}

// Baseline returns the baseline of an instance.
func (r Reader) Baseline(inst Instance, facts plan.Facts) *Baseline {
	return &Baseline{reader: r, inst: inst, facts: facts}
}

func (b *Baseline) read(ctx context.Context) (lastApplied, error) {
	b.once.Do(func() { b.last, b.lastErr = b.reader.decodeLastApplied(ctx, b.inst) })
	return b.last, b.lastErr
}

// Plan is nil: the values that were applied are not kept.
func (*Baseline) Plan(context.Context) *plan.Plan { return nil }

// Applied returns the live objects, and the copy of what was applied last.
func (b *Baseline) Applied(ctx context.Context, next *plan.Plan) (plan.Applied, error) {
	if next.Resource.Object().GetReleaseStatus().RanVersion() == "" {
		return plan.Applied{}, nil
	}
	live, err := plan.LiveOf(ctx, b.facts, next.Release)
	return plan.Applied{
		Objects: live,
		Stored: sync.OnceValue(func() *render.Result {
			last, _ := b.read(ctx) // Without it a loss is still held, and the API server refuses the rest itself.
			return next.OrLive(last.Objects, live)
		}),
	}, err
}

// Bindings returns those of the version record. Helm or an earlier operator left none, and the live objects tell them.
func (b *Baseline) Bindings(ctx context.Context, next *plan.Plan, record plan.History) (binding.Set, error) {
	if record.Of == next.Release.Name && len(record.Bindings.Places) > 0 {
		return record.Bindings, nil
	}
	ran := next.Resource.Object().GetReleaseStatus().RanVersion()
	if (ran == "" && !b.inst.Owner.AdoptHelm) ||
		(ran == next.Target && b.inst.OldStatus.EffectiveValuesDigest == next.ValuesDigest()) {
		return binding.Set{}, nil
	}
	live, err := b.liveCounterparts(ctx, next)
	return binding.Of(live, next.Release.Namespace), err
}

// Tolerance returns the errors that the release was last applied with. Without a record of them,
// the status tells whether the values are the same, and that there were none: ConfigWarning would
// list them.
func (b *Baseline) Tolerance(ctx context.Context, next *plan.Plan) (plan.Tolerance, error) {
	if !b.inst.Ran() {
		return plan.Tolerance{}, nil
	}

	last, err := b.read(ctx)
	if err == nil && len(last.Objects) == 0 && b.inst.keepsLastApplied() {
		last.Checked, err = b.reader.unconfirmedCheck(ctx, b.inst)
	}
	if last.Checked != nil {
		return last.Checked.Tolerance(next), nil
	}

	status := b.inst.OldStatus
	// A copy without the record is an earlier operator's, which had other rules.
	lost := b.inst.keepsLastApplied() && len(last.Objects) == 0 && status.EffectiveValuesDigest != ""
	return plan.Tolerance{
		Unchanged: status.EffectiveValuesDigest == next.ValuesDigest(),
		Known:     lost && apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionConfigWarning) == nil,
	}, err
}

// liveCounterparts returns the live ConfigMaps and workloads that have the name of a rendered one.
func (b *Baseline) liveCounterparts(ctx context.Context, pl *plan.Plan) ([]*unstructured.Unstructured, error) {
	c, err := b.reader.tenant(pl.Release.Namespace)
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
			return nil, fmt.Errorf(
				"read %s %s to compare where its data is: %w",
				rendered.GetKind(),
				rendered.GetName(),
				err,
			)
		}
		if err == nil {
			out = append(out, live)
		}
	}

	return out, nil
}
