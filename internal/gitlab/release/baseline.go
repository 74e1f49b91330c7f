package release

import (
	"context"
	"fmt"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Baseline is the last applied state of a release, with which the checks compare the next plan.
// Comparing with the previous spec instead would miss a change that arrives through another object,
// such as a ConfigMap in valuesFrom.
type Baseline struct {
	reader Reader
	inst   Instance
	facts  plan.Facts

	// loadOnce guards stored and storedErr, which cache the stored copy of the last apply.
	loadOnce  sync.Once
	stored    lastApplied
	storedErr error
}

// Baseline returns the baseline of an instance. It reads from the cluster only when a check needs it.
func (r Reader) Baseline(inst Instance, facts plan.Facts) *Baseline {
	return &Baseline{reader: r, inst: inst, facts: facts}
}

// Plan always returns nil, because the checks compare with the applied objects, and not with a new render.
func (*Baseline) Plan(context.Context) *plan.Plan { return nil }

// Applied returns the live objects and the stored copy of the last apply. Both are empty for a new release.
func (b *Baseline) Applied(ctx context.Context, next *plan.Plan) (plan.Applied, error) {
	if next.Resource.Object().GetReleaseStatus().RanVersion() == "" {
		return plan.Applied{}, nil
	}

	live, err := b.facts.Live(ctx, next.Release)
	storedObjects := sync.OnceValue(func() *render.Result {
		// The error is ignored. Without the copy, the checks still block a change that loses data, and
		// the API server itself refuses an invalid update.
		stored, _ := b.loadStored(ctx)
		return next.AppliedOrLive(stored.Objects, live)
	})

	return plan.Applied{Objects: live, Stored: storedObjects}, err
}

// Bindings returns where the release has kept its data so far, such as its database and buckets. The
// version record normally lists them. Helm recorded none and older operators not all, so for their
// releases the other bindings are read from the live objects.
func (b *Baseline) Bindings(ctx context.Context, next *plan.Plan, record plan.History) (binding.Set, error) {
	var recorded binding.Set
	if record.Owner == next.Release.Name {
		recorded = record.Bindings
	}

	hasRecord := len(recorded.Places) > 0
	if hasRecord && !recorded.Misses(next.Bindings()) {
		return recorded, nil
	}

	runningVersion := next.Resource.Object().GetReleaseStatus().RanVersion()
	if runningVersion == "" && !b.inst.Owner.AdoptHelm {
		return recorded, nil // A new release has no live objects yet.
	}
	if runningVersion == next.Target && b.inst.OldStatus.EffectiveValuesDigest == next.ValuesDigest() {
		return recorded, nil // The same chart with the same values moves no data.
	}

	liveObjects, err := b.readLiveCounterparts(ctx, next)
	live := binding.Of(liveObjects, next.Release.Namespace)
	if hasRecord {
		return recorded.CompletedBy(live), err
	}
	return live, err
}

// Written returns the values of the last apply, or nil if their copy is lost or cannot be read.
func (b *Baseline) Written(ctx context.Context) *plan.Written {
	stored, _ := b.loadStored(ctx) // Tolerance reports a failed read.
	return stored.Written
}

// Tolerance returns the validation errors that the release already had at its last apply, so that the
// checks can tell them from the errors that a change introduces.
func (b *Baseline) Tolerance(ctx context.Context, next *plan.Plan) (plan.Tolerance, error) {
	if !b.inst.Ran() {
		return plan.Tolerance{}, nil
	}

	checked, copyMissing, err := b.lastCheck(ctx)
	if checked != nil {
		return checked.Tolerance(next), nil
	}

	// If the copy is lost, a status without ConfigWarning shows that there were no errors. That does
	// not hold for a copy that exists without a check: an older operator wrote it, under other rules.
	status := b.inst.OldStatus
	copyLost := copyMissing && status.EffectiveValuesDigest != ""
	hasWarnings := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionConfigWarning) != nil

	return plan.Tolerance{
		Unchanged: status.EffectiveValuesDigest == next.ValuesDigest(),
		Known:     copyLost && !hasWarnings,
	}, err
}

// ReportedWarnings returns the codes that the ConfigWarning condition had at the last apply.
// It returns nil if they were not recorded, or if the record cannot be read.
func (b *Baseline) ReportedWarnings(ctx context.Context) []finding.Code {
	checked, _, err := b.lastCheck(ctx)
	if err != nil || checked == nil {
		return nil
	}
	return checked.Warnings
}

// lastCheck returns the validation record of the last apply, or nil. copyMissing is true if the status
// confirms no stored copy.
func (b *Baseline) lastCheck(ctx context.Context) (checked *plan.Checked, copyMissing bool, err error) {
	stored, err := b.loadStored(ctx)
	copyMissing = b.inst.keepsLastApplied() && len(stored.Objects) == 0
	if err != nil || !copyMissing {
		return stored.Checked, copyMissing, err
	}

	// The copy may just be newer than the cached status that has to confirm it.
	checked, err = b.reader.readUnconfirmedCheck(ctx, b.inst)
	return checked, true, err
}

func (b *Baseline) loadStored(ctx context.Context) (lastApplied, error) {
	b.loadOnce.Do(func() {
		b.stored, b.storedErr = b.reader.loadLastApplied(ctx, b.inst)
	})
	return b.stored, b.storedErr
}

// readLiveCounterparts returns the live version of each rendered ConfigMap, workload and GitLabSecrets that exists.
func (b *Baseline) readLiveCounterparts(ctx context.Context, next *plan.Plan) ([]*unstructured.Unstructured, error) {
	tenant, err := b.reader.tenantReader(next.Release.Namespace)
	if err != nil {
		return nil, err
	}

	kinds := []string{"ConfigMap", "Deployment", "StatefulSet", v2alpha1.KindGitLabSecrets}

	var counterparts []*unstructured.Unstructured
	for _, rendered := range next.Rendered.Objects {
		kind := rendered.GetKind()
		if !slices.Contains(kinds, kind) {
			continue
		}

		live := &unstructured.Unstructured{}
		live.SetGroupVersionKind(rendered.GroupVersionKind())
		err := tenant.Get(ctx, client.ObjectKey{Namespace: next.Release.Namespace, Name: rendered.GetName()}, live)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read %s %s to compare where its data is: %w", kind, rendered.GetName(), err)
		}

		counterparts = append(counterparts, live)
	}

	return counterparts, nil
}
