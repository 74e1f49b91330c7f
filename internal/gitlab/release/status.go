package release

import (
	"cmp"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Result has the results of the operations of one reconcile. The result of an operation that did not run is zero.
type Result struct {
	// Ending is where and why the reconcile ended.
	decision.Ending
	Check      *Check
	Checkpoint Checkpoint
	Hooks      HooksResult
	Applied    ApplyResult
	// RemainingDrift is the result of CorrectDrift.
	RemainingDrift outcome.Outcome
}

// Progress returns the old status with the versions, digests and kinds that follow from the
// results. Status adds the verdict.
func (r Result) Progress(inst Instance) v2alpha1.ReleaseStatus {
	next := r.Checkpoint.Over(inst.OldStatus)
	if inst.Requested() {
		next.LastHandledReconcileAt = inst.Object.GetAnnotations()[v2alpha1.AnnotationReconcileRequest]
	}
	if r.Check != nil {
		next.EffectiveValuesDigest = r.Check.effectiveDigest
		next.WrittenValuesDigest = r.Check.writtenDigest
		next.Policies = r.Check.policies
		next.SkippedObjectsDigest = r.Check.skippedDigest
	}
	if r.Hooks.completed != nil {
		r.Hooks.completed.Record(&next)
	}
	if r.Applied.LastAppliedDigest != nil {
		next.CompletedJobs = completedAmong(next.CompletedJobs, r.Applied.Rendered)
	}
	if r.Applied.pruned.ran {
		next.RenderedKinds = r.Applied.pruned.kinds
	}
	if r.Applied.Version != "" || r.Applied.GitLabVersion != "" {
		next.Version = cmp.Or(r.Applied.Version, next.Version)
		next.GitLabVersion = r.Applied.GitLabVersion
	}

	return next
}

// Evidence is everything that a reconcile has seen and done.
type Evidence struct {
	Result Result
	// Inputs are those of the requested version, nil if they could not be read. TargetVersion is the version to go to.
	Inputs        *plan.Inputs
	TargetVersion string
	Inspection    Inspection
	Restart       RestartResult
	// TriedSecrets are those of a plan that was only tried. They count if there is no Check.
	TriedSecrets *values.Redactor
}

// Secrets must appear in no message.
func (e Evidence) Secrets() values.Redactor {
	if e.Result.Check != nil {
		return e.Result.Check.Secrets
	}
	if e.TriedSecrets != nil {
		return *e.TriedSecrets
	}
	return e.redactorWithoutPlan()
}

// rollout is the last observation of the workloads.
func (e Evidence) rollout() *Rollout { return cmp.Or(e.Inspection.running, &e.Result.Applied.rollout) }

// Report is what a kind says of its release in the conditions.
type Report struct {
	// Ready, Initialized and Available are the messages of these conditions when they are True.
	Ready, Initialized, Available string
	// Blocked is what Ready reports in place of a pass that got through; nil for nothing.
	Blocked outcome.Outcome
	// UnknownUntilChecked makes Available Unknown, instead of leaving it as it was or False, in a
	// pass that ends before the workloads are checked, by a wait or by a failure.
	UnknownUntilChecked bool
	// Conditions are the kind's own, among which a nil one is skipped. Removed are the types that it drops otherwise.
	Conditions []*metav1.Condition
	Removed    []string
}

// Status returns the status that every kind with a chart has. It is a pure function.
func Status(inst Instance, e Evidence, report Report) v2alpha1.ReleaseStatus {
	next := e.Result.Progress(inst)
	next.TargetVersion = e.TargetVersion
	next.CompletedJobs = e.Inspection.completedJobs
	if decision.HooksAgain(e.Result.Initialized()) {
		next.HooksGeneration = 0
	}

	next.Conditions = conditions(inst, e, report)
	verdict := ready(inst, e, report.Blocked, next.Conditions)
	summary := condition.Summary{
		Outcome:     withoutSecrets(verdict, e.Secrets()),
		Done:        v2alpha1.ReasonReconcileSucceeded,
		DoneMessage: report.Ready + e.Result.Applied.describeOmissions(),
		Of:          []string{v2alpha1.ConditionInitialized, v2alpha1.ConditionAvailable},
	}
	if inst.Suspended() {
		summary.Done = v2alpha1.ReasonSuspended
		summary.DoneMessage = condition.SuspendedMessage
	}

	next.Conditions = condition.Summarise(next.Conditions, inst.stamp(), summary)
	next.Conditions = condition.WithSuspension(next.Conditions, inst.stamp(), inst.Suspended())
	next.ObservedGeneration = condition.ObservedGeneration(next.ObservedGeneration, inst.stamp(), verdict)
	next.Phase = phase(next, e, verdict, availability(inst, e, report))
	next.Serving = next.Version != "" && e.rollout().serves()
	return next
}

// ready decides the condition Ready, which is True if and only if it returns Continue. Blocked is a
// version that the instance cannot go to.
func ready(inst Instance, e Evidence, blocked outcome.Outcome, conditions []metav1.Condition) outcome.Outcome {
	healthy := e.rollout().ready()
	switch {
	case inst.Suspended() && !failed(e.Result.Outcome) && !healthy.Stops() && runsAsApplied(inst, conditions):
		return outcome.Continue{}
	case e.Result.Reason() == v2alpha1.ReasonSuspended && slices.ContainsFunc(e.rollout().Report, isMissingSecret):
		return healthy // No other condition names the Secret.
	case e.Result.Stops():
		// Every reconcile stops unless its keys and claims are sound, its hooks are done, every object is applied, and
		// checkApplied has seen every workload rolled out.
		return rootCause(e, conditions, inst.Now)
	case e.Result.Stage != decision.CheckingWorkloads:
		return notReady("the workloads are not checked yet")
	case blocked != nil:
		return blocked
	case healthy.Stops():
		return healthy
	case len(e.Result.Applied.pruned.undeleted) > 0:
		return outcome.Wait{
			Reason:  v2alpha1.ReasonPruneIncomplete,
			Message: condition.Join(e.Result.Applied.pruned.undeleted),
			After:   reconciler.Interval,
		}
	}

	return outcome.Continue{}
}

// runsAsApplied reports whether a release is initialized and available, and no upgrade stands half done.
func runsAsApplied(inst Instance, conditions []metav1.Condition) bool {
	atRest := inst.Ran() && inst.OldStatus.RanVersion() == inst.OldStatus.Version
	return atRest && apimeta.IsStatusConditionTrue(conditions, v2alpha1.ConditionInitialized) &&
		apimeta.IsStatusConditionTrue(conditions, v2alpha1.ConditionAvailable)
}

// describeOmissions names the objects that are not applied or not pruned although the release is Ready.
func (a ApplyResult) describeOmissions() (text string) {
	if len(a.excluded) > 0 {
		text = "; not applied: " + condition.Join(a.excluded)
	}
	if len(a.pruned.unlisted) > 0 {
		text += "; not pruned, because they cannot be listed: objects of " + strings.Join(a.pruned.unlisted, ", ")
	}
	return text
}

// conditions returns all conditions but the summaries. A condition without new evidence stays as it was.
func conditions(inst Instance, e Evidence, report Report) []metav1.Condition {
	set := slices.Concat(report.Conditions, []*metav1.Condition{
		initializedCondition(
			e,
			report,
		),
		availableCondition(inst, e, report),
		referencesCondition(e.Inputs),
		e.Inspection.adopted,
		e.Restart.required,
	})
	removed := slices.Clone(report.Removed)
	if !inst.Owner.AdoptHelm {
		removed = append(removed, v2alpha1.ConditionAdopted)
	}
	if e.Restart.checked && e.Restart.required == nil {
		removed = append(removed, v2alpha1.ConditionRestartRequired)
	}

	changed := make([]metav1.Condition, 0, len(set))
	for _, c := range set {
		if c != nil {
			changed = append(changed, *c)
		}
	}

	list := condition.Merge(condition.Without(inst.OldStatus.Conditions, removed...), inst.stamp(), changed...)
	if e.Result.Check != nil {
		return e.Result.Check.conditions(list, inst.stamp())
	}

	return list
}

func initializedCondition(e Evidence, report Report) *metav1.Condition {
	if e.Result.Initialized() == nil {
		return nil
	}
	rule := condition.Rule{
		Type:        v2alpha1.ConditionInitialized,
		Done:        v2alpha1.ReasonChartRendered,
		Waiting:     metav1.ConditionFalse,
		DoneMessage: report.Initialized,
	}
	return new(rule.From(withoutSecrets(e.Result.Initialized(), e.Secrets())))
}

// availability is the outcome that Available reports, nil if the workloads were not checked.
func availability(inst Instance, e Evidence, report Report) outcome.Outcome {
	switch {
	case e.Result.decidesAvailable(inst):
		return e.Result.Outcome
	case report.UnknownUntilChecked && !inst.Suspended():
		return nil
	case e.Result.RemainingDrift == nil:
		return e.rollout().Available
	}
	return e.Result.RemainingDrift
}

// decidesAvailable reports whether the reconcile ended at the apply or at the workloads.
func (r Result) decidesAvailable(inst Instance) bool {
	if inst.Ran() && onlyJobsFailed(r.Outcome) {
		return false
	}
	_, fails := r.Outcome.(outcome.Fail)
	return r.Stage >= decision.Applying || (r.Stage == decision.Upgrading && fails)
}

func availableCondition(inst Instance, e Evidence, report Report) *metav1.Condition {
	rule := condition.Rule{
		Type:        v2alpha1.ConditionAvailable,
		Done:        v2alpha1.ReasonWorkloadsReady,
		Waiting:     metav1.ConditionFalse,
		DoneMessage: report.Available,
	}
	available := availability(inst, e, report)
	if report.UnknownUntilChecked || isUnknown(available) {
		rule.Failing = metav1.ConditionUnknown
	}
	if available != nil {
		return new(rule.From(withoutSecrets(available, e.Secrets())))
	}
	if !report.UnknownUntilChecked {
		return nil
	}

	c := rule.From(withoutSecrets(e.Result.Outcome, e.Secrets()))
	c.Status = metav1.ConditionUnknown
	return &c
}

// referencesCondition names the missing objects that the spec refers to. Nothing waits for them:
// pods that need none of them start.
func referencesCondition(in *plan.Inputs) *metav1.Condition {
	if in == nil {
		return nil
	}
	if len(in.Missing) == 0 {
		return condition.True(
			v2alpha1.ConditionReferencesResolved,
			v2alpha1.ReasonReferencesFound,
			"every object that the spec names exists",
		)
	}
	findings := make([]string, 0, len(in.Missing))
	for _, m := range in.Missing {
		findings = append(findings, m.Field+": "+m.Fault().Text())
	}
	return condition.False(
		v2alpha1.ConditionReferencesResolved,
		v2alpha1.ReasonReferenceNotFound,
		condition.Join(findings),
	)
}

// phase is the one-word summary. A release whose next version is refused keeps running, and so does
// one that waits, except for what it builds on. One that does not serve is not called running.
// Failed means that a person has to look.
func phase(status v2alpha1.ReleaseStatus, e Evidence, ready, available outcome.Outcome) v2alpha1.Phase {
	initialized := e.Result.Initialized()
	_, refused := ready.(outcome.Refuse)
	if failed(initialized) || failed(available) || (refused && e.Result.Stage == decision.Upgrading) {
		return v2alpha1.PhaseFailed
	}

	wait, ok := initialized.(outcome.Wait)
	if ok && (wait.Reason == v2alpha1.ReasonHooksFailed || wait.Reason == v2alpha1.ReasonChartPullFailed) {
		return v2alpha1.PhaseFailed
	} else if ok && preparing(wait.Reason) {
		return v2alpha1.PhasePreparing
	}
	if failed(ready) && initialized == nil && status.Phase != "" {
		return status.Phase // The pass ended before it checked the spec.
	}
	if status.Version != "" && !e.rollout().down() {
		return v2alpha1.PhaseRunning
	}

	return v2alpha1.PhasePreparing
}

// failed reports whether an outcome needs a person to look.
func failed(o outcome.Outcome) bool {
	switch o.(type) {
	case outcome.Refuse, outcome.Fail:
		return true
	}
	return false
}

// preparing reports whether a wait is for what a release builds on: its Secrets or its dependencies.
func preparing(reason outcome.Reason) bool {
	switch string(reason) {
	case v2alpha1.ReasonWaitingForSecrets,
		v2alpha1.ReasonGitLabNotFound, v2alpha1.ReasonGitLabNotReady, v2alpha1.ReasonGitLabVersionPending, v2alpha1.ReasonGitLabClickHouseNotConfigured,
		v2alpha1.ReasonSiphonNotFound, v2alpha1.ReasonSiphonDeleting, v2alpha1.ReasonSiphonNotReady, v2alpha1.ReasonSiphonStreamPending:
		return true
	}
	return false
}
