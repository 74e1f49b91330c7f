package kind

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// Harbor can make a dry run only of the rules that it has stored. To try other rules, the operator briefly replaces
// the project's policy with a trial policy that has no schedule, starts the run, and restores the original.

// scheduleAction says what restoreRetention does with the schedule of a policy.
type scheduleAction int

const (
	keepSchedule scheduleAction = iota
	// dropSchedule removes the schedule for good, even if it is paused.
	dropSchedule
	// pauseSchedule removes the schedule, and notes it in the policy.
	pauseSchedule
	// stopSchedule is like dropSchedule, but leaves a note for the next resource that adopts the policy.
	stopSchedule
)

// savedPolicy is the backup of the policy that a trial replaced. It is stored inside the trial policy, in the same
// write, so that neither a crash nor a restore of Harbor can separate the two.
type savedPolicy struct {
	Rules []retentionRuleBody `json:"rules"`
	Cron  string              `json:"cron"`
	// Trial is the digest of the trial rules. It shows whether the rules were edited in Harbor afterwards.
	Trial string `json:"trial"`
}

// startTrial starts a dry run of trialRules, restores the live policy, and returns the id of the run.
// Harbor reads the policy before it responds, so the trial rules do not have to stay until the run ends.
func startTrial(
	ctx context.Context, harbor *harborclient.Client, id string, live retentionBody, trialRules []retentionRuleBody,
) (executionID string, err error) {
	if sameRules(live.Rules, trialRules) {
		return postDryRun(ctx, harbor, id)
	}

	trial, err := newTrialPolicy(live, trialRules)
	if err != nil {
		return "", err
	}

	err = putRetention(ctx, harbor, id, live.Trigger, trial)
	if err == nil {
		executionID, err = postDryRun(ctx, harbor, id)
	}

	// Restore the policy even after a failed write, which may have arrived, and even while the manager shuts down.
	restoreErr := restoreRetention(context.WithoutCancel(ctx), harbor, id, keepSchedule)
	return executionID, errors.Join(err, restoreErr)
}

// newTrialPolicy returns a policy with the trial rules, no schedule, and a backup of the live policy.
func newTrialPolicy(live retentionBody, trialRules []retentionRuleBody) (retentionBody, error) {
	backup, err := json.Marshal(savedPolicy{Rules: live.Rules, Cron: live.Trigger.cron(), Trial: digestOf(trialRules)})
	if err != nil {
		return retentionBody{}, fmt.Errorf("save the retention policy: %w", err)
	}

	trial := live
	trial.ID = 0
	trial.Rules = trialRules
	trial.Trigger.Kind = onSchedule
	trial.Trigger.Settings.Cron = new("")
	trial.Trigger.Settings.Saved = string(backup)
	return trial, nil
}

// postDryRun starts a dry run of the stored policy, and returns the id of the run.
func postDryRun(ctx context.Context, harbor *harborclient.Client, id string) (string, error) {
	return harbor.Post(ctx, executionsPath(id), executionBody{DryRun: true}, nil)
}

// undoTrial restores the original policy if an interrupted dry run has left its trial policy in Harbor.
func undoTrial(ctx context.Context, harbor *harborclient.Client, id string, live retentionBody) error {
	if !live.interrupted {
		return nil
	}
	return restoreRetention(ctx, harbor, id, keepSchedule)
}

// restoreRetention replaces a trial policy with its backup, and applies the action to the schedule.
// It changes nothing else, and does not write if neither change is needed.
func restoreRetention(ctx context.Context, harbor *harborclient.Client, id string, action scheduleAction) error {
	var stored retentionBody
	if err := harbor.GetObject(ctx, retentionPath(id), &stored); err != nil {
		return err
	}

	restored := stored.withoutTrial()
	restored.ID = 0
	settings := &restored.Trigger.Settings

	switch {
	case action == pauseSchedule && restored.hasSchedule():
		settings.Paused = restored.Trigger.cron()
		settings.Cron = new("")
	case action == dropSchedule && restored.adoptedCron() != "":
		settings.Paused = ""
		settings.Cron = new("")
	case action == stopSchedule && restored.adoptedCron() != "":
		settings.Stopped = restored.adoptedCron()
		settings.Paused = ""
		settings.Cron = new("")
	case !restored.interrupted:
		return nil
	}

	return harbor.Put(ctx, retentionPath(id), restored)
}

// withoutTrial returns the policy as it was before a trial, and sets interrupted if it found a backup.
// Rules or a schedule that were set in Harbor since the trial take precedence over the backup.
func (b retentionBody) withoutTrial() retentionBody {
	var backup savedPolicy
	if err := json.Unmarshal([]byte(b.Trigger.Settings.Saved), &backup); err != nil {
		return b // A policy without a readable backup is not a trial policy.
	}

	b.interrupted = true
	b.Trigger.Settings.Saved = ""

	editedSinceTrial := backup.Trial != digestOf(b.Rules)
	if editedSinceTrial {
		return b
	}

	b.Rules = backup.Rules
	if !b.hasSchedule() {
		b.Trigger.Settings.Cron = &backup.Cron
	}
	if backup.Cron != "" {
		b.Trigger.Kind = onSchedule
	}

	return b
}

// retentionPath returns the API path of a policy. The id has the form "<project>/<policy>".
func retentionPath(id string) string {
	_, policyID, _ := strings.Cut(id, "/")
	return "/retentions/" + policyID
}

// executionsPath returns the API path of a policy's runs.
func executionsPath(id string) string { return retentionPath(id) + "/executions" }
