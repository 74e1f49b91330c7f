package kind

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// This file says which changes of an adopted retention, webhook or replication policy stop with their resource.
// See lifecycle.Automation.

type (
	webhookScope     = lifecycle.Scope[*v1alpha1.WebhookPolicy, webhookBody]
	replicationScope = lifecycle.Scope[*v1alpha1.ReplicationPolicy, replicationBody]
)

// disabledPolicyState describes a webhook or replication policy that was stopped with its resource.
const disabledPolicyState = "disabled; a resource that adopts it again needs enabled: true"

// retentionAutomation stops a policy that the resource has written, which its marker confirms.
// It also keeps a schedule that the deletion limit has paused from ever coming back.
func retentionAutomation() *lifecycle.Automation[*v1alpha1.RetentionPolicy, retentionBody] {
	return &lifecycle.Automation[*v1alpha1.RetentionPolicy, retentionBody]{
		ChangesEffect: func(_, want retentionBody) bool { return !want.dryRun },
		MayHaveChanged: func(policy *v1alpha1.RetentionPolicy, record v1alpha1.PreviousObject) bool {
			isPaused := valueOrZero(policy.Status.AdoptedSchedule).Removed
			wasWritten := record.Effect == "" && isMarker(record.Fingerprint)
			return !policy.Status.PreviewOnly && (wasWritten || isPaused)
		},
		NeedsStop: func(live retentionBody) bool {
			settings := live.Trigger.Settings
			runsWrittenRules := settings.Owner != "" && live.hasSchedule()
			return runsWrittenRules || settings.Paused != ""
		},
	}
}

// inheritWrittenPolicy lets a resource answer for a policy that it has taken over as another resource wrote it,
// as after a move to another namespace. A schedule that a person has set since a stop is that person's.
func inheritWrittenPolicy(scope *retentionScope, want retentionBody) {
	settings := scope.Live.Trigger.Settings
	record := scope.Object.Status.Ownership

	isWritten := settings.Owner != "" && settings.Stopped == ""
	if isWritten && !want.dryRun && record.Effect == v1alpha1.EffectUnchanged {
		record.Effect = v1alpha1.EffectChanged
	}
}

func webhookAutomation() *lifecycle.Automation[*v1alpha1.WebhookPolicy, webhookBody] {
	return &lifecycle.Automation[*v1alpha1.WebhookPolicy, webhookBody]{
		ChangesEffect: func(live, want webhookBody) bool {
			turnsOn := want.Enabled && !live.Enabled
			return turnsOn || includesAny(webhookFields().Diff(live, want), "targets", "eventTypes")
		},
		MayHaveChanged: func(_ *v1alpha1.WebhookPolicy, record v1alpha1.PreviousObject) bool {
			// Every spec has eventTypes, so that field is no sign of a change.
			return record.Effect == "" && includesAny(record.Fields, "enabled", "targets")
		},
		NeedsStop: func(live webhookBody) bool { return live.Enabled },
	}
}

func replicationAutomation() *lifecycle.Automation[*v1alpha1.ReplicationPolicy, replicationBody] {
	contentFields := []string{"filters", "destNamespace", "destNamespaceReplaceCount", "replicateDeletion", "override"}

	return &lifecycle.Automation[*v1alpha1.ReplicationPolicy, replicationBody]{
		ChangesEffect: func(live, want replicationBody) bool {
			changed := replicationFields().Diff(live, want)
			changesRegistry := includesAny(changed, "sourceRegistryRef", "destinationRegistryRef")
			return live.isTurnedOnBy(want) || changesRegistry || includesAny(changed, contentFields...)
		},
		MayHaveChanged: func(_ *v1alpha1.ReplicationPolicy, record v1alpha1.PreviousObject) bool {
			// Every spec names a Registry, so that is no sign of a change.
			mayHaveTurnedOn := includesAny(record.Fields, "enabled", "trigger")
			return record.Effect == "" && (mayHaveTurnedOn || includesAny(record.Fields, contentFields...))
		},
		NeedsStop: func(live replicationBody) bool { return valueOrZero(live.Enabled) },
	}
}

// isTurnedOnBy reports whether an update enables the policy, or lets it start by itself in a new way.
// Another time of a schedule does not count.
func (b replicationBody) isTurnedOnBy(want replicationBody) bool {
	enables := valueOrZero(want.Enabled) && !valueOrZero(b.Enabled)
	startsByItself := want.Trigger.Type == "scheduled" || want.Trigger.Type == "event_based"
	return enables || startsByItself && want.Trigger.Type != b.Trigger.Type
}

func includesAny(fields []string, names ...string) bool {
	return slices.ContainsFunc(names, lifecycle.Fields(fields).Has)
}

// unscheduleRetention removes the schedule of an adopted policy, and changes nothing else.
func unscheduleRetention(ctx context.Context, scope *retentionScope, id string, _ retentionBody) error {
	return restoreRetention(ctx, scope.Harbor.Client, id, stopSchedule)
}

// disableWebhook stops the messages of an adopted policy, and changes nothing else.
func disableWebhook(ctx context.Context, scope *webhookScope, id string, _ webhookBody) error {
	disabled := scope.Live
	disabled.Enabled = false
	return scope.Adapter.Update(ctx, id, scope.Live, disabled)
}

// disableReplication stops the runs of an adopted policy, and changes nothing else.
func disableReplication(ctx context.Context, scope *replicationScope, id string, _ replicationBody) error {
	disabled := scope.Live
	disabled.Enabled = new(false)
	return scope.Adapter.Update(ctx, id, scope.Live, disabled)
}

// A policy that was stopped with its resource stays off when the same manifest is applied again, as after a restore
// of the namespace. It may also have been deleted in order to stop it, so the resource only says how to go on.

func publishWebhook(
	_ context.Context, scope *webhookScope, _ string, want webhookBody,
) (lifecycle.Again, outcome.Outcome) {
	reportDisabled(scope, !want.Enabled && scope.Object.Spec.Enabled == nil)
	return 0, outcome.Continue{}
}

func publishReplication(
	_ context.Context, scope *replicationScope, _ string, want replicationBody,
) (lifecycle.Again, outcome.Outcome) {
	reportDisabled(scope, !valueOrZero(want.Enabled) && scope.Object.Spec.Enabled == nil)
	return 0, outcome.Continue{}
}

// reportDisabled sets or removes the condition Inactive of a webhook or replication policy.
func reportDisabled[P lifecycle.Managed, R any](scope *lifecycle.Scope[P, R], isDisabledUnasked bool) {
	message := ""
	if isDisabledUnasked {
		message = "the policy is disabled in Harbor; set spec.enabled to true, or to false to keep it disabled"
	}
	setWarning(scope, v1alpha1.ConditionInactive, v1alpha1.ReasonOffInHarbor, message)
}

// reportStoppedSchedule sets or removes the condition Inactive of a retention policy.
func reportStoppedSchedule(scope *retentionScope, stored retentionBody) {
	stopped := stored.Trigger.Settings.Stopped

	message := ""
	if stopped != "" && !stored.hasSchedule() && keepsHarborSchedule(scope.Object) {
		message = fmt.Sprintf("the schedule %q was removed in Harbor when an earlier resource was deleted; "+
			"set spec.trigger with that cron, or with an empty one to keep the policy unscheduled", stopped)
	}
	setWarning(scope, v1alpha1.ConditionInactive, v1alpha1.ReasonOffInHarbor, message)
}
