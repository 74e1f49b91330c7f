package gitlabcore

import (
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding/accept"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// examinedEdit holds what a reconcile has to know about values that change while a newer chart is requested.
// It follows from the stored objects alone, so a restart of the operator changes nothing.
type examinedEdit struct {
	// comparison tells whether the values are written for the requested chart.
	comparison decision.Comparison
	// runningWarnings are the warnings of the values that run. They are nil unless the edit may have to wait.
	runningWarnings *condition.Warnings

	// key identifies what was examined.
	key editKey
	// at is the time of the examination.
	at time.Time
}

// editKey is equal for two examinations with the same result.
type editKey struct {
	inputs, accepted, lastApplied string
	cameWithRequest               bool
}

// examineEdit examines the values if the running chart has not got them, and a newer chart is requested.
// The outcome stops the reconcile while the examination has to be tried again.
func (ob observer) examineEdit(
	ctx context.Context, inst instance, requested plan.Inputs,
) (examinedEdit, outcome.Outcome) {
	status := &inst.Core.Status
	if !isEditedBeforeUpgrade(inst, requested) {
		return examinedEdit{}, outcome.Continue{}
	}

	request := decision.RequestOf(inst.Core.Spec.Version, requested.Target)
	cameWithRequest := request.IsNew(status, requested.Target)
	if pull := pullUnderWay(requested.ChartErr); pull != nil && !cameWithRequest {
		return examinedEdit{}, pull // After a restart, the chart is back within seconds.
	}

	// Without its chart, the running version gets no values anyway.
	running, err := requested.At(ob.reviewer.Facts, status.Version)
	if err != nil || running.Chart == nil {
		return examinedEdit{}, outcome.Continue{}
	}

	key := editKey{
		inputs:          requested.Digest(),
		accepted:        inst.Core.Annotations[accept.Annotation],
		lastApplied:     status.LastAppliedDigest,
		cameWithRequest: cameWithRequest,
	}
	if known := ob.edits.Load(inst.UID()); known.key == key && inst.Now.Sub(known.at) < preflightInterval {
		return known, outcome.Continue{}
	}

	edit, err := ob.readEdit(ctx, inst, running, requested)
	examined := examinedEdit{key: key, at: inst.Now}
	if err == nil && !cameWithRequest {
		examined.comparison, err = ob.reviewer.Compare(ctx, edit)
	}
	if err != nil {
		return examinedEdit{}, notChecked(requested.Target, err.Error())
	}

	mayWait := !examined.comparison.Made || examined.comparison.Objection != ""
	if mayWait && edit.Applied != nil {
		examined.runningWarnings = ob.warningsOfRunning(ctx, inst, *edit.Applied)
	}

	ob.edits.Store(inst.UID(), examined)
	return examined, outcome.Continue{}
}

// isEditedBeforeUpgrade reports whether a newer chart is requested, and the running chart has not got the values.
func isEditedBeforeUpgrade(inst instance, requested plan.Inputs) bool {
	status := &inst.Core.Status
	awaitsNewerChart := decision.Cancelable(status) && versioning.Older(status.Version, requested.Target)
	return awaitsNewerChart && !inst.Recovered && !requested.Incomplete() && valuesChanged(inst.Core, requested)
}

// checkEditOnTheWay rejects an upgrade whose first step would hand postponed values to a chart that misreads them as the
// running chart does. For example, values for chart 10 make chart 9.11 install its bundled servers, just like 9.10.
func (ob observer) checkEditOnTheWay(ctx context.Context, inst instance, requested plan.Inputs) outcome.Outcome {
	hopsOnTheWay := requested.Path[:len(requested.Path)-1]
	if len(hopsOnTheWay) == 0 || !isEditedBeforeUpgrade(inst, requested) {
		return outcome.Continue{}
	}

	running, err := requested.At(ob.reviewer.Facts, inst.Core.Status.Version)
	if err != nil || running.Chart == nil {
		// Without the running chart, nothing tells the effect of the edit from that of a chart.
		return outcome.Continue{}
	}

	edit, err := ob.readEdit(ctx, inst, running, requested)
	if err != nil {
		return notChecked(requested.Target, err.Error())
	}

	objection, err := ob.reviewer.CompareOnTheWay(ctx, edit, hopsOnTheWay)
	if err != nil {
		return notChecked(requested.Target, err.Error())
	}
	if objection == "" {
		return outcome.Continue{}
	}

	lastHop := hopsOnTheWay[len(hopsOnTheWay)-1].Version
	return rejected(requested.Target, fmt.Sprintf(
		"the changed values would reach a chart on the way: %s; revert the values that are written for chart %s "+
			"until chart %s runs", objection, requested.Target, lastHop))
}

// pullUnderWay returns the wait for a chart that is being pulled. It returns nil for any other error, and for none.
func pullUnderWay(chartErr error) outcome.Outcome {
	if chartErr == nil {
		return nil
	}
	if wait, isWait := chartErrorOutcome(chartErr).(outcome.Wait); isWait &&
		wait.Reason == v2alpha1.ReasonChartPulling {
		return wait
	}
	return nil
}

// readEdit adds the last applied objects and values to the inputs of both charts.
func (ob observer) readEdit(ctx context.Context, inst instance, running, requested plan.Inputs) (admit.Edit, error) {
	// Only the latest status confirms the stored copy, and the cached status is often one reconcile behind.
	live := &v2alpha1.GitLabCore{}
	if err := ob.Live.Get(ctx, client.ObjectKeyFromObject(inst.Core), live); err != nil {
		return admit.Edit{}, fmt.Errorf("read GitLabCore %s: %w", inst.Core.Name, err)
	}

	latest := release.NewInstance(plan.OfGitLabCore(live), v2alpha1.KindGitLabCore, inst.Now)
	objects, written, err := ob.LastAppliedWithValues(ctx, latest)
	edit := admit.Edit{Objects: objects, Running: running, Requested: requested}
	if err != nil || written == nil {
		return edit, err
	}

	applied, err := running.WithWritten(ctx, ob.reviewer.Facts, *written)
	edit.Applied = &applied
	return edit, err
}

// warningsOfRunning reviews the running chart with the applied values. It returns nil if that review is incomplete,
// which must not hold up the upgrade.
func (ob observer) warningsOfRunning(ctx context.Context, inst instance, applied plan.Inputs) *condition.Warnings {
	baseline := ob.Baseline(inst.Instance, ob.reviewer.Facts)
	review, err := ob.reviewer.Review(ctx, admit.Request{Inputs: &applied, Baseline: baseline})
	if err != nil || review.Plan.Rendered == nil {
		return nil
	}
	return new(release.WarningsOfRunning(review.Plan, review.Verdict))
}
