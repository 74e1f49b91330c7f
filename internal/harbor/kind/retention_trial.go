package kind

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// savedPolicy is what a dry run replaced. It is stored in the trial policy, in the same write, so
// no crash or restore can separate the two.
type savedPolicy struct {
	Rules []retentionRuleBody `json:"rules"`
	Cron  string              `json:"cron"`
	// Trial is the digest of the rules that replaced them.
	Trial string `json:"trial"`
}

// withoutTrial returns the policy as it was before an interrupted dry run. Rules or a schedule that
// were set in Harbor since then stay.
func (b retentionBody) withoutTrial() retentionBody {
	var saved savedPolicy
	if json.Unmarshal([]byte(b.Trigger.Settings.Saved), &saved) != nil {
		return b
	}

	b.interrupted = true
	b.Trigger.Settings.Saved = ""
	if saved.Trial != digestOf(b.Rules) {
		return b
	}

	b.Rules = saved.Rules
	if b.Trigger.cron() == "" {
		b.Trigger.Settings.Cron = &saved.Cron
	}
	if b.Trigger.Kind != onSchedule && saved.Cron != "" {
		b.Trigger.Kind = onSchedule
	}

	return b
}

// startTrial starts a dry run of other rules and puts the policy back. Harbor reads the policy
// before it answers, so the run does not need the rules to stay. It returns the id of the run.
func startTrial(
	ctx context.Context,
	harbor *harborclient.Client,
	id string,
	live retentionBody,
	rules []retentionRuleBody,
) (string, error) {
	_, own, _ := strings.Cut(id, "/")
	run := func() (string, error) {
		return harbor.Post(ctx, "/retentions/"+own+"/executions", executionBody{DryRun: true}, nil)
	}
	if sameRules(live.Rules, rules) {
		return run()
	}

	saved, err := json.Marshal(savedPolicy{Rules: live.Rules, Cron: live.Trigger.cron(), Trial: digestOf(rules)})
	if err != nil {
		return "", fmt.Errorf("save the retention policy: %w", err)
	}

	trial := live
	trial.ID, trial.Rules, trial.Trigger = 0, rules, scheduled("")
	trial.Trigger.Settings.Owner, trial.Trigger.Settings.Saved = live.Trigger.Settings.Owner, string(saved)
	execution := ""
	if err = putRetention(ctx, harbor, id, live.Trigger, trial); err == nil {
		execution, err = run()
	}

	// A failed write may have arrived, and a manager that shuts down still finishes this.
	return execution, errors.Join(err, restoreRetention(context.WithoutCancel(ctx), harbor, id, false))
}

// undoTrial puts back the policy that an interrupted dry run replaced, if there was one.
func undoTrial(ctx context.Context, harbor *harborclient.Client, id string, live retentionBody) error {
	if !live.interrupted {
		return nil
	}
	return restoreRetention(ctx, harbor, id, false)
}

// restoreRetention takes back the trial rules of a dry run, and with disarm removes the schedule.
// It changes nothing else.
func restoreRetention(ctx context.Context, harbor *harborclient.Client, id string, disarm bool) error {
	_, own, _ := strings.Cut(id, "/")
	var stored retentionBody
	if err := harbor.GetObject(ctx, "/retentions/"+own, &stored); err != nil {
		return err
	}
	earlier := stored.withoutTrial()
	if disarm && earlier.Trigger.cron() != "" {
		earlier.Trigger.Settings.Cron = new("")
	} else if !earlier.interrupted {
		return nil
	}
	earlier.ID = 0
	return harbor.Put(ctx, "/retentions/"+own, earlier)
}
