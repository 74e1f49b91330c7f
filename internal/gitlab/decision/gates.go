package decision

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// preparation decides when a hop, which is the upgrade to the next chart version, may begin.
// The hop has to pass three gates (approval, maintenance window and health), then a preflight and a backup.
type preparation struct {
	decider
	// nextWindow is the start of the next maintenance window. It is zero while the window is open or overridden.
	nextWindow time.Time
	// permitted is true if the hop has passed the gates of approval and window.
	permitted bool
	// gatesOpen is true if the hop has passed the health gate too.
	gatesOpen bool
}

// decidePreparation returns the next action for a hop that has not begun, or the zero Action if the hop may begin.
// It also returns the steps that have passed. Every reconcile checks all gates again until the hop has begun.
func (d decider) decidePreparation() (Action, []v2alpha1.UpgradeStep) {
	p, invalidWindow := d.checkGates()
	if invalidWindow != nil {
		return p.postpone(v2alpha1.UpgradeWindow, invalidWindow), nil
	}

	// A failed preflight is repeated even while a gate is closed, so that users see whether their fix works.
	if p.gatesOpen || p.hasFailedPreflight() {
		if action := p.decidePreflight(); action.isNeeded() {
			return action, nil
		}
	}

	var passed []v2alpha1.UpgradeStep
	if p.gatesOpen && !p.spec.SkipPreflight {
		passed = append(passed, v2alpha1.UpgradePreflight)
	}

	if action := p.decideBackup(); action.isNeeded() {
		return action, passed
	}
	if !p.gatesOpen {
		return p.waitAtClosedGate(), nil
	}

	if _, backedUp := p.findStepJob(v2alpha1.UpgradeBackup); backedUp {
		passed = append(passed, v2alpha1.UpgradeBackup)
	}
	return Action{}, passed
}

// checkGates evaluates the three gates. The outcome is nil unless the maintenance window cannot be parsed.
func (d decider) checkGates() (p preparation, invalidWindow outcome.Outcome) {
	p = preparation{decider: d}

	window, problems := version.ParseWindow(d.spec.Window)
	if len(problems) > 0 {
		first := problems[0]
		message := "spec.upgrade.window." + first.Field + ": " + first.Message
		if first.Remedy != "" {
			message += "; " + first.Remedy
		}
		return p, outcome.Refuse{Reason: v2alpha1.ReasonAdmissionRefused, Message: message}
	}

	windowOpen, nextWindow := window.At(d.Now)
	versionWantedNow := strings.TrimSpace(d.Core.Annotations[v2alpha1.AnnotationUpgradeNow])
	if !windowOpen && !slices.Contains(d.Path, versionWantedNow) {
		p.nextWindow = nextWindow
		return p, nil
	}

	p.permitted = d.isApproved()
	p.gatesOpen = p.permitted && d.isHealthyEnough()
	return p, nil
}

// isApproved reports whether the hop has the user's approval, or needs none.
func (d decider) isApproved() bool { return !d.approval().Awaited() }

func (d decider) approval() Approval {
	return Approval{Core: d.Core, Version: d.hop.Version, ExternalGitaly: d.ExternalGitaly}
}

// isPatchHop reports whether the hop leads to a later patch of the running minor version.
func (d decider) isPatchHop() bool { return version.LaterPatch(d.hop.Version, d.Core.Status.Version) }

// isHealthyEnough reports whether the instance passes the health gate.
func (d decider) isHealthyEnough() bool {
	// No annotation overrides these checks. An upgrade cannot replace the pods of a paused Deployment, and it deletes
	// a server before it replaces any pod.
	if len(d.pausedWorkloads()) > 0 || len(d.clientsOfRemovedServer()) > 0 {
		return false
	}

	// A patch may be the fix for a broken workload, but not for a missing workload or for pods that cannot get it.
	patchMayFix := d.isPatchHop() && !d.WorkloadsMissing && !d.hasPostponedRails()
	return len(d.Unhealthy) == 0 || patchMayFix || d.ignoresHealth(v2alpha1.UpgradePreflight)
}

// waitAtClosedGate postpones the hop, and reports the first closed gate in the order approval, window, health.
func (p preparation) waitAtClosedGate() Action {
	if p.permitted {
		return p.postpone(v2alpha1.UpgradePreflight, Wait(v2alpha1.ReasonInstanceUnhealthy, p.healthMessage()))
	}

	// The next window gets a new preflight. If this Job has cleared a failure, it stays until the status shows that.
	preflight, exists := p.findStepJob(v2alpha1.UpgradePreflight)
	if exists && p.reportedPreflightFailure() == nil {
		return p.deleteJob(preflight)
	}

	if !p.isApproved() {
		return p.postpone(v2alpha1.UpgradeWindow, Wait(v2alpha1.ReasonWaitingForApproval, p.approvalMessage()))
	}
	return p.postpone(v2alpha1.UpgradeWindow, Wait(v2alpha1.ReasonWaitingForWindow, p.windowMessage()))
}

// approvalMessage explains why the hop needs approval, and how to give it.
func (p preparation) approvalMessage() string {
	command := AnnotateCommand(p.Core, v2alpha1.AnnotationApproveUpgrade, p.hop.Version)
	if !p.approval().needsGitalyUpgrade() {
		return "it waits for approval. To approve it: " + command
	}

	return fmt.Sprintf(
		"it waits for approval, because a Gitaly or Praefect outside the release must be upgraded before GitLab. "+
			"If you always do that in time, set spec.upgrade.externalGitalyKeptAhead. "+
			"Otherwise upgrade it to %s, then approve: %s",
		versioning.GitLabMinor(p.hop.Version), command)
}

// windowMessage names the next maintenance window, and any problem that could make the hop miss it.
func (p preparation) windowMessage() string {
	message := "it waits for the maintenance window at " + p.nextWindow.Format(time.RFC3339)
	if p.hasCompleteJob(v2alpha1.UpgradeBackup) {
		message += "; the last window closed before the backup ended, so consider a longer window"
	}
	if !p.isHealthyEnough() {
		message += "; it will not begin while " + p.describeComponents(p.Unhealthy)
	}

	return message + ". To upgrade now: " + AnnotateCommand(p.Core, v2alpha1.AnnotationUpgradeNow, p.targetVersion())
}

// healthMessage names the components that close the health gate, and the user's options.
func (p preparation) healthMessage() string {
	if paused := p.pausedWorkloads(); len(paused) > 0 {
		return p.describeComponents(paused)
	}

	if clients := p.clientsOfRemovedServer(); len(clients) > 0 {
		return fmt.Sprintf("it deletes the server behind Service %s, which old pods may still use: %s. "+
			"It begins once that rollout is complete; if the rollout is stuck, remove the cause, "+
			"or set the values and the version back in one edit",
			p.RemovedServer, p.describeComponents(clients))
	}

	if p.hasPostponedRails() {
		return p.describeComponents(p.Unhealthy) + missingMountAdvice + p.ignoreHealthCommand(v2alpha1.UpgradePreflight)
	}

	runningVersion := p.Core.Status.Version
	message := "the instance is not healthy: " + p.describeComponents(p.Unhealthy)
	if p.WorkloadsMissing && p.canApplyValues() {
		return message + ". The upgrade begins once chart " + runningVersion + " runs"
	}

	if !p.WorkloadsMissing {
		fix := "other values or a later patch"
		if p.mustPostponeValues() {
			fix = "a later patch" // Further changes of the values would be postponed too.
		}
		message += fmt.Sprintf(". Fix that first; you can still apply %s of chart %s", fix, runningVersion)
	}

	return message + ". To begin anyway: " + p.ignoreHealthCommand(v2alpha1.UpgradePreflight)
}
