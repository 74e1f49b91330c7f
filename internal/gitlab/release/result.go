package release

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Result collects the results of the operations in one reconcile. The operations share no state, so
// each reconciler fills in a Result as it goes. The field of an operation that did not run is zero.
type Result struct {
	// Ending says at which stage and why the reconcile ended.
	decision.Ending
	// Check is the result of validating the release.
	Check *Check
	// Checkpoint holds the status fields that Prepare and RecordAttempt wrote ahead of the apply.
	Checkpoint Checkpoint
	// Hooks is the result of RunHooks.
	Hooks HooksResult
	// Applied is the result of Apply, ApplyPart or Resume.
	Applied ApplyResult
	// RemainingDrift is the result of CorrectDrift.
	RemainingDrift outcome.Outcome
}

// Progress returns the old status, updated with the versions, digests and kinds of the operations that
// have run. It leaves the conditions and the phase to Status.
func (r Result) Progress(inst Instance) v2alpha1.ReleaseStatus {
	status := r.Checkpoint.Overlay(inst.OldStatus)
	if inst.Requested() {
		status.LastHandledReconcileAt = inst.Object.GetAnnotations()[v2alpha1.AnnotationReconcileRequest]
	}

	if r.Check != nil {
		status.Policies = r.Check.policies
		status.SkippedObjectsDigest = r.Check.skippedDigest
	}

	if r.Hooks.completed != nil {
		r.Hooks.completed.Record(&status)
	}

	if r.applyHasBegun() {
		status.EffectiveValuesDigest = r.Check.effectiveDigest
		status.WrittenValuesDigest = r.Check.writtenDigest

		// Drop the entries of Jobs that have changed or are no longer rendered.
		status.CompletedJobs = completedAmong(status.CompletedJobs, r.Applied.Rendered)
	}
	if r.Applied.pruned.ran {
		status.RenderedKinds = r.Applied.pruned.kinds
	}

	switch {
	case r.Applied.Version != "":
		status.Version = r.Applied.Version
		status.GitLabVersion = r.Applied.GitLabVersion
	case r.Applied.GitLabVersion != "":
		// An add-on follows the version of its GitLab even if it had nothing to apply.
		status.GitLabVersion = r.Applied.GitLabVersion
	}

	return status
}

// applyHasBegun reports whether the checked release has begun to reach the cluster.
func (r Result) applyHasBegun() bool { return r.Check != nil && r.Applied.LastAppliedDigest != nil }

// Evidence is everything that a reconcile has observed and done. Status computes the new status from
// it, without reading the cluster again.
type Evidence struct {
	Result Result
	// Inputs holds the inputs of the requested version. It is nil if they were not read.
	Inputs *plan.Inputs
	// TargetVersion is the chart version that the release is heading for.
	TargetVersion string
	// Inspection is the result of Inspect.
	Inspection Inspection
	// Restart is the result of RestartPods.
	Restart RestartResult
	// TriedSecrets masks the secrets of a trial render, such as the preflight of an upgrade. It may be
	// nil, and is used only if Result has no Check.
	TriedSecrets *values.Redactor
	// PostponedWarnings is the ConfigWarning condition while values wait for another chart, or nil.
	PostponedWarnings *condition.Warnings
	// Provisional is true if the status must not be stored after an edit that the reconcile has not seen.
	Provisional bool
}

// Secrets returns the redactor for the values that must not appear in any message.
func (e Evidence) Secrets() values.Redactor {
	if e.Result.Check != nil {
		return e.Result.Check.Secrets
	}
	if e.TriedSecrets != nil {
		return *e.TriedSecrets
	}
	return e.redactorWithoutPlan()
}

// configWarnings returns the ConfigWarning condition, or nil to leave it unchanged.
func (e Evidence) configWarnings() *condition.Warnings {
	if e.PostponedWarnings != nil || e.Result.Check == nil {
		return e.PostponedWarnings
	}
	return new(configCondition(e.Result.Check.configWarnings))
}

// rollout returns the latest health check of the workloads.
func (e Evidence) rollout() Rollout {
	if e.Inspection.running != nil {
		return *e.Inspection.running
	}
	return e.Result.Applied.rollout
}
