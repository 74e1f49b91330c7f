package gitlabcore

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// mayWait reports whether the pass is about a hop that has changed nothing yet. A half-migrated database never waits, so a
// later patch that fixes its migration is applied at once.
func (p *pass) mayWait() bool {
	s := &p.core.Status
	begun := s.BegunHop()
	return p.hop != nil && s.Version != "" && s.RanVersion() == s.Version && (begun == nil || begun.Version == s.Version)
}

func (p *pass) upgradeSpec() v2alpha1.Upgrade {
	if p.core.Spec.Upgrade == nil {
		return v2alpha1.Upgrade{}
	}
	return *p.core.Spec.Upgrade
}

// prepareHop lets a hop begin when its window is open, its preflight has passed and its backup is made. Until then it either
// ends the pass, or returns the inputs of the running version, which goes on being repaired.
func (r *Reconciler) prepareHop(ctx context.Context, p *pass, in plan.Inputs) (plan.Inputs, outcome.Outcome) {
	if o := r.missingInput(p, in); o.Stops() {
		p.Step = release.Planning
		return in, o
	}
	if o := r.acceptRecovered(ctx, p, in); o.Stops() {
		return in, o
	}
	g := &gate{Reconciler: r, p: p, in: in}
	step, o := g.check(ctx)
	if _, failed := o.(outcome.Fail); failed || !o.Stops() {
		return in, o
	}
	p.wait(step, g.nextWindow)
	running, err := in.At(r.Reviewer.Facts, p.core.Status.Version)
	if err != nil {
		return in, outcome.Fail{Reason: v2alpha1.ReasonChartUnavailable, Err: err}
	}
	p.waiting.ValuesHeld = p.holdsValues(running)
	p.held = p.explain(o)
	p.upgradeable, p.hop = p.held, nil
	if _, waits := o.(outcome.Wait); waits && step != v2alpha1.UpgradeWindow {
		p.upgradeable = outcome.Continue{} // A Job runs, and nothing is applied under it.
	} else if !p.waiting.ValuesHeld && running.ChartErr == nil {
		p.Version, p.Part, p.Retain = running.Target, "waiting", g.refs
		return running, outcome.Continue{}
	}
	if !apimeta.IsStatusConditionTrue(p.OldStatus.Conditions, v2alpha1.ConditionInitialized) {
		p.Step = release.Planning
	}
	return in, p.held
}

// acceptRecovered stores a version that was found in the namespace, once the spec has passed the checks of a new resource.
func (r *Reconciler) acceptRecovered(ctx context.Context, p *pass, in plan.Inputs) outcome.Outcome {
	if !p.recovered {
		return outcome.Continue{}
	}
	pl, o := r.plan(ctx, p, in)
	if !o.Stops() {
		_, o = r.Engine.Prepare(ctx, p.Pass, pl)
	}
	if !o.Stops() {
		o = r.storeRecovered(ctx, p)
	}
	if !o.Stops() { // That plan is not applied.
		p.Step, p.NewStatus.EffectiveValuesDigest, p.NewStatus.Policies = release.Gathering, p.OldStatus.EffectiveValuesDigest, p.OldStatus.Policies
	}
	return o
}

// wait notes the step that the hop waits in.
func (p *pass) wait(step v2alpha1.UpgradeStep, nextWindow time.Time) {
	p.waiting = p.hop.DeepCopy()
	p.waiting.Step = step
	if before := p.core.Status.Upgrade; before != nil && before.Version == p.hop.Version && before.Step == step {
		p.waiting.StepStartedAt = before.StepStartedAt
	}
	if !nextWindow.IsZero() {
		p.waiting.NextWindow = new(metav1.NewTime(nextWindow))
	}
}

// holdsValues reports whether the values came with the version. They may be meant for the new chart alone, so they are not applied
// to the running one. Values that change during the wait are.
func (p *pass) holdsValues(running plan.Inputs) bool {
	before, applied := p.core.Status.Upgrade, p.OldStatus.EffectiveValuesDigest
	if before != nil && before.Step.Prepares() && !before.ValuesHeld && p.OldStatus.TargetVersion == p.NewStatus.TargetVersion {
		return false
	}
	// A restored instance that follows releases starts at its recorded version instead of staying down until the window.
	return running.MergedDigest() != applied && (applied != "" || !p.follows())
}

// explain says in the message of an outcome which upgrade waits, and that values wait with it.
func (p *pass) explain(o outcome.Outcome) outcome.Outcome {
	intro := fmt.Sprintf("the upgrade %s has changed nothing yet", fromTo(p.core.Status.Version, p.waiting.Version))
	if p.waiting.ValuesHeld {
		intro += fmt.Sprintf(" (the changed values wait with it; to apply them first, write version %s)", p.core.Status.Version)
	}
	switch o := o.(type) {
	case outcome.Wait:
		o.Message = intro + ": " + o.Message
		return o
	case outcome.Refuse:
		o.Message = intro + ": " + o.Message
		return o
	}
	return o
}

// waitingProgress is the condition Progressing of a hop that waits.
func (p *pass) waitingProgress() metav1.Condition {
	c := metav1.Condition{Type: v2alpha1.ConditionProgressing, Status: metav1.ConditionFalse, Reason: string(p.waiting.Step)}
	switch o := p.held.(type) {
	case outcome.Refuse:
		c.Reason, c.Message = string(o.Reason), p.Secrets.Clean(o.Message)
	case outcome.Wait:
		if c.Message = p.Secrets.Clean(o.Message); p.waiting.Step == v2alpha1.UpgradeWindow {
			c.Reason = string(o.Reason)
		} else {
			c.Status = metav1.ConditionTrue
		}
	}
	return c
}

// gate decides, from the clock and the live Jobs, whether a hop may begin. It is asked in every pass until the hop has.
type gate struct {
	*Reconciler
	preparationJobs
	p  *pass
	in plan.Inputs
	// nextWindow is zero while the window is open.
	nextWindow time.Time
}

// check returns Continue, or the step that holds the hop back and why.
func (g *gate) check(ctx context.Context) (v2alpha1.UpgradeStep, outcome.Outcome) {
	window, problems := version.ParseWindow(g.p.upgradeSpec().Window)
	if o := g.readJobs(ctx); o.Stops() {
		return "", o
	}
	if len(problems) > 0 {
		return v2alpha1.UpgradeWindow, outcome.Refuse{
			Reason: v2alpha1.ReasonAdmissionRefused, Message: "spec.upgrade.window." + problems[0].Field + ": " + problems[0].Message,
		}
	}
	var open bool
	open, g.nextWindow = window.At(g.p.Now)
	// A failed preflight is repeated outside the window too, so that a person sees whether their fix works.
	if open || g.lastFailure(v2alpha1.ReasonPreflightFailed) != nil {
		if o := g.checkPreflight(ctx); o.Stops() {
			return v2alpha1.UpgradePreflight, o
		}
	}
	if o := g.checkBackup(ctx, open); o.Stops() || open {
		return v2alpha1.UpgradeBackup, o
	}
	// The next window gets a preflight of its own.
	if o := g.remove(ctx, g.preflightJob); o.Stops() {
		return "", o
	}
	message := "it waits for the maintenance window at " + g.nextWindow.Format(time.RFC3339)
	if g.backupJob != nil {
		message += "; the last window closed before the backup ended, so consider a longer one"
	}
	return v2alpha1.UpgradeWindow, outcome.Wait{Reason: v2alpha1.ReasonWaitingForWindow, Message: message, After: reconciler.Interval}
}

// lastFailure returns the condition of the last pass if the same hop failed in it for that reason.
func (g *gate) lastFailure(reason string) *metav1.Condition {
	before, c := g.p.core.Status.Upgrade, apimeta.FindStatusCondition(g.p.OldStatus.Conditions, v2alpha1.ConditionUpgradeable)
	if before == nil || before.Version != g.p.hop.Version || c == nil || c.Reason != reason {
		return nil
	}
	return c
}

// notice is an event.
type notice struct{ eventType, reason, message string }

// sendPreparationEvents tells of a hop that has not begun. A failure that a retry finds again is told once.
func (r *Reconciler) sendPreparationEvents(p *pass, after *v2alpha1.GitLabCore) {
	if before := p.core.Status.Upgrade; before != nil && before.Step.Prepares() && after.Status.Upgrade == nil &&
		after.Status.Version == p.OldStatus.Version && p.upgradeable != nil && !p.upgradeable.Stops() {
		p.notices = append(p.notices, notice{corev1.EventTypeNormal, v2alpha1.EventUpgradeCanceled, "the upgrade to chart " + before.Version + " is canceled"})
	}
	was := apimeta.FindStatusCondition(p.OldStatus.Conditions, v2alpha1.ConditionUpgradeable)
	if is := apimeta.FindStatusCondition(after.Status.Conditions, v2alpha1.ConditionUpgradeable); is != nil &&
		(is.Reason == v2alpha1.ReasonPreflightFailed || is.Reason == v2alpha1.ReasonBackupFailed) && (was == nil || findingOf(was) != findingOf(is)) {
		p.notices = append(p.notices, notice{corev1.EventTypeWarning, is.Reason, is.Message})
	}
	for _, n := range p.notices {
		r.Engine.Events.Eventf(after, nil, n.eventType, n.reason, "Upgrade", "%s", n.message)
	}
}

// findingOf is what a condition about a failed preflight says, without the parts that change with each retry.
func findingOf(c *metav1.Condition) string {
	text, _, _ := strings.Cut(c.Message, retrySentence)
	text, _, _ = strings.Cut(text, "; container ")
	if _, finding, explained := strings.Cut(text, ": "); explained {
		return finding
	}
	return text
}

func (p *pass) preparation(inputs string) upgrade.Preparation {
	return upgrade.Preparation{Release: p.core.Name, Version: p.hop.Version, Inputs: inputs, Now: p.Now}
}
