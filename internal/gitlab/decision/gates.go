package decision

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// preparation decides about a hop that has changed nothing yet.
type preparation struct {
	decider
	// nextWindow is zero while the window is open, or a person has asked to upgrade now.
	nextWindow time.Time
	// permitted says that the hop is approved and in its window, and clear that the instance is also healthy.
	permitted, clear bool
}

// decidePreparation returns no action once the hop may begin: it is approved, its window is open,
// the instance is healthy, its preflight has passed and its backup is made. All of that is asked
// again in every reconcile until the hop has begun.
func (d decider) decidePreparation() (action Action, passed []v2alpha1.UpgradeStep) {
	p := preparation{decider: d}
	window, problems := version.ParseWindow(d.spec.Window)
	if len(problems) > 0 {
		first := problems[0]
		message := "spec.upgrade.window." + first.Field + ": " + first.Message
		if first.Remedy != "" {
			message += "; " + first.Remedy
		}

		return p.hold(v2alpha1.UpgradeWindow, outcome.Refuse{
			Reason:  v2alpha1.ReasonAdmissionRefused,
			Message: message,
		}), nil
	}

	open, next := window.At(d.Now)
	open = open || slices.Contains(d.Path, strings.TrimSpace(d.Core.Annotations[v2alpha1.AnnotationUpgradeNow]))
	if !open {
		p.nextWindow = next
	}

	p.permitted = open && d.approved()
	p.clear = p.permitted && d.healthy()

	// A failed preflight is repeated at any time, so that a person sees whether their fix works.
	preflight, exists := d.jobOf(v2alpha1.UpgradePreflight)
	if p.clear || d.lastPreflightFailure() != nil ||
		(exists && preflight.State == readiness.Failed && !preflight.Evicted) {
		action = p.decidePreflight()
		if action.Kind != "" {
			return action, nil
		}
		if p.clear && !d.spec.SkipPreflight {
			passed = append(passed, v2alpha1.UpgradePreflight)
		}
	}

	action = p.decideBackup()
	if action.Kind != "" {
		return action, passed
	}
	if !p.clear {
		return p.holdAtGate(), nil
	}
	if _, made := d.jobOf(v2alpha1.UpgradeBackup); made {
		passed = append(passed, v2alpha1.UpgradeBackup)
	}

	return Action{}, passed
}

func (d decider) approved() bool {
	required := d.spec.RequireApproval || d.waitsForGitaly()
	return !required || slices.Contains(AnnotationEntries(d.Core, v2alpha1.AnnotationApproveUpgrade), d.hop.Version)
}

// waitsForGitaly reports whether the hop leads to a minor that a Gitaly outside the release has to run first.
func (d decider) waitsForGitaly() bool {
	return d.ExternalGitaly && !d.spec.ExternalGitalyKeptAhead &&
		!version.LaterPatch(d.hop.Version, d.Core.Status.Version)
}

// healthy reports whether the state of the instance lets the hop begin. A later patch may repair a
// broken release, but not an absent one.
func (d decider) healthy() bool {
	if len(d.paused()) > 0 {
		return false
	}
	repairs := version.LaterPatch(d.hop.Version, d.Core.Status.Version) && !d.WorkloadsMissing
	return len(d.Unhealthy) == 0 || repairs || d.ignoresHealth(v2alpha1.UpgradePreflight)
}

// starts reports whether the recorded version has to be started: GitLab is down, and the resource
// has never got past its hooks, as after a restore.
func (d decider) starts() bool {
	return d.WorkloadsMissing && d.NoWebservice && d.Core.Status.HooksVersion == ""
}

// unhealthy says what keeps the hop from beginning, and the ways on.
func (p preparation) unhealthy() string {
	if paused := p.paused(); len(paused) > 0 {
		return p.describe(paused)
	}

	message := "the instance is not healthy: " + p.describe(p.Unhealthy)
	if p.WorkloadsMissing && !p.holdsValues() && !p.RunningChartMissing {
		return message + ". The upgrade begins once chart " + p.Core.Status.Version + " runs"
	}

	means := "other values or a later patch"
	if p.holdsValues() {
		means = "a later patch" // Further changes of the values would wait too.
	}
	if !p.WorkloadsMissing {
		message += fmt.Sprintf(". Fix that first, for example with %s of chart %s", means, p.Core.Status.Version)
	}

	return message + ". To begin anyway: " + p.ignoreCommand(v2alpha1.UpgradePreflight)
}

// unapproved says why the hop needs approval, and how to give it.
func (p preparation) unapproved() string {
	command := AnnotateCommand(p.Core, v2alpha1.AnnotationApproveUpgrade, p.hop.Version)
	if !p.waitsForGitaly() {
		return "it waits for approval. To approve it: " + command
	}
	return fmt.Sprintf(
		"it waits for approval, because a Gitaly or Praefect outside the release must be upgraded before GitLab. "+
			"If you always do that in time, set spec.upgrade.externalGitalyKeptAhead. Otherwise upgrade it to %s, then approve: %s",
		versioning.GitLabMinor(p.hop.Version),
		command,
	)
}

// holdAtGate names the first of approval, window and health that is missing.
func (p preparation) holdAtGate() Action {
	if p.permitted {
		return p.hold(v2alpha1.UpgradePreflight, Wait(v2alpha1.ReasonInstanceUnhealthy, p.unhealthy()))
	}
	// The next window gets a preflight of its own. One that has cleared a failure stays until the status says so.
	if preflight, exists := p.jobOf(v2alpha1.UpgradePreflight); exists && p.lastPreflightFailure() == nil {
		return p.deleteJob(preflight)
	}
	if !p.approved() {
		return p.hold(v2alpha1.UpgradeWindow, Wait(v2alpha1.ReasonWaitingForApproval, p.unapproved()))
	}

	message := "it waits for the maintenance window at " + p.nextWindow.Format(time.RFC3339)
	if backup, exists := p.jobOf(v2alpha1.UpgradeBackup); exists && backup.State == readiness.Complete {
		message += "; the last window closed before the backup ended, so consider a longer window"
	}
	if !p.healthy() {
		message += "; it will not begin while " + p.describe(p.Unhealthy)
	}

	message += ". To upgrade now: " + AnnotateCommand(p.Core, v2alpha1.AnnotationUpgradeNow, p.Path[len(p.Path)-1])
	return p.hold(v2alpha1.UpgradeWindow, Wait(v2alpha1.ReasonWaitingForWindow, message))
}

// hold keeps the hop in a step, and says what happens to the running version meanwhile.
func (p preparation) hold(step v2alpha1.UpgradeStep, why outcome.Outcome) Action {
	action := p.action(HoldAndApplyValues)
	status := &p.Core.Status
	action.Upgrade.Step, action.Upgrade.ValuesHeld = step, p.holdsValues()
	if refused, ok := why.(outcome.Refuse); ok {
		action.Failure = &Failure{Finding: refused.Message}
	}
	if before := status.Upgrade; before != nil && before.Version == p.hop.Version && before.Step == step {
		action.Upgrade.StepStartedAt = before.StepStartedAt
	}
	if !p.nextWindow.IsZero() {
		action.Upgrade.NextWindow = new(metav1.NewTime(p.nextWindow))
	}
	if action.Upgrade.ValuesHeld || p.RunningChartMissing || (JobRuns(why) && !p.starts()) {
		action.Kind = Hold
	}

	intro := fmt.Sprintf("the upgrade %s has changed nothing yet", FromTo(status.Version, p.hop.Version))
	if action.Upgrade.ValuesHeld {
		intro += ", and the changed values are postponed (" + applyFirst(p.Core) + ")"
	}
	if p.starts() {
		intro += fmt.Sprintf(
			" (chart %s starts first; if it does not start, set spec.version to it, with values that suit it)",
			status.Version,
		)
	}

	action.Outcome = WithIntro(intro, why)
	return action
}

// JobRuns reports whether a hop is held only because its preflight or backup is under way.
func JobRuns(why outcome.Outcome) bool {
	w, waits := why.(outcome.Wait)
	return waits && w.Reason == v2alpha1.ReasonUpgrading
}

// holdsValues reports whether the values came with the version. They may be meant for the new chart
// alone, so they are not applied to the running one. Values that change during the wait are.
func (d decider) holdsValues() bool {
	status := &d.Core.Status
	before := status.Upgrade
	if before != nil && before.Step.Prepares() && !before.ValuesHeld && status.TargetVersion == d.Path[len(d.Path)-1] {
		return false
	}
	// A restored instance starts at its recorded version instead of staying down until the hop. It knows no other values.
	return d.ValuesChanged && !d.starts() &&
		(status.EffectiveValuesDigest != "" || d.Core.Spec.Version.Type == v2alpha1.VersionStatic)
}

// Carry returns status.upgrade after a reconcile that neither held the hop nor began it, as when
// its hooks run. That reconcile records the target, so the next one no longer sees that it is new:
// values that may have come with it are marked as held now.
func Carry(s *v2alpha1.GitLabCoreStatus, target string, valuesChanged bool, now time.Time) *v2alpha1.UpgradeStatus {
	hop := s.Upgrade.DeepCopy()
	if hop == nil {
		return nil
	}
	if hop.NextWindow != nil && !hop.NextWindow.After(now) {
		hop.NextWindow = nil
	}
	if hop.Step.Prepares() && target != s.TargetVersion && valuesChanged {
		hop.ValuesHeld = true
	}
	return hop
}

// WithIntro puts a phrase before the message of an outcome.
func WithIntro(intro string, o outcome.Outcome) outcome.Outcome {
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
