// Package decision chooses what the reconcile of a GitLabCore does, from what it has read.
//
// Run, RunUpgrade and RunDeployment give the order of the actions. Choose picks the task of a reconcile, and Decide each action of an
// upgrade. UpkeepAfter and RestartAfter look after the running version. None of them keeps state or calls the cluster, so a restart of
// the operator changes no action, and package upgradesim can test them with seeded histories.
package decision

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Kind names an action.
type Kind string

// The actions after which the reconciler observes and decides again.
const (
	// DeleteJob deletes Action.Job.
	DeleteJob Kind = "DeleteJob"
	// StartPreflight creates the preflight Job.
	StartPreflight Kind = "StartPreflight"
	// StartBackup creates the backup Job.
	StartBackup Kind = "StartBackup"
	// ApplyStep applies the objects of the step. The first one of a hop raises the version floor, and cannot be undone.
	ApplyStep Kind = "ApplyStep"
	// StartJob creates the Job of the step, which may migrate the database.
	StartJob Kind = "StartJob"
)

// The actions that end a reconcile.
const (
	// Hold keeps a hop from beginning. The running version is repaired as it was last applied.
	Hold Kind = "Hold"
	// HoldAndApplyValues keeps a hop from beginning, and applies the running version with the current values.
	HoldAndApplyValues Kind = "HoldAndApplyValues"
	// Await waits for a Job or a rollout, or reports that a Job has failed.
	Await Kind = "Await"
	// NextStep records the next step, which the next reconcile applies.
	NextStep Kind = "NextStep"
	// CompleteHop records the version of the hop as applied.
	CompleteHop Kind = "CompleteHop"
)

// Action is what to do next.
type Action struct {
	Kind Kind
	// Upgrade is status.upgrade once the action is done.
	Upgrade v2alpha1.UpgradeStatus
	// Outcome says what Hold, HoldAndApplyValues and Await wait for, and how to go on.
	Outcome outcome.Outcome
	// Job is the name of the Job that DeleteJob deletes.
	Job string
	// Passed has the steps Preflight and Backup if they count for this hop.
	Passed []v2alpha1.UpgradeStep
	// Failure is what a hop is held for, nil where nothing has failed.
	Failure *Failure
	// Retrying says that the awaited Job has failed and Kubernetes tries it again.
	Retrying bool
}

// Holds reports whether the action keeps a hop from beginning.
func (a Action) Holds() bool { return a.Kind == Hold || a.Kind == HoldAndApplyValues }

// Decide returns the next action for an instance that is not suspended and has a hop to go.
func Decide(o Observation) Action {
	d := decider{Observation: o, hop: Hop(&o.Core.Status, o.Path, o.Now)}
	if o.Core.Spec.Upgrade != nil {
		d.spec = *o.Core.Spec.Upgrade
	}
	if o.StepApplied {
		return d.decideStep()
	}

	var passed []v2alpha1.UpgradeStep
	if Cancelable(&o.Core.Status) {
		var action Action
		action, passed = d.decidePreparation()
		if action.Kind != "" {
			action.Passed = passed
			return action
		}
	} else if o.Core.Status.Upgrade != nil && o.Core.Status.Upgrade.Step.Prepares() {
		passed = d.succeeded() // The operator stopped between raising the floor and writing the status.
	}

	action := d.decideApply()
	action.Passed = passed
	return action
}

// Cancelable reports whether the next hop has changed nothing yet, so that it can wait. A
// half-migrated database never waits: see ReplacesHop for the patch that takes its place.
func Cancelable(s *v2alpha1.GitLabCoreStatus) bool {
	begun := s.BegunHop()
	return s.Version != "" && s.RanVersion() == s.Version && (begun == nil || begun.Version == s.Version)
}

// Hop returns the first hop of a path: at the step that the status has on record, or else at the
// first one that changes something.
func Hop(s *v2alpha1.GitLabCoreStatus, path []string, now time.Time) v2alpha1.UpgradeStatus {
	hop := v2alpha1.UpgradeStatus{
		Version:       path[0],
		Hop:           1,
		Step:          upgrade.Steps()[0],
		StepStartedAt: metav1.NewTime(now),
	}
	switch before := s.Upgrade; {
	case before == nil:
	case before.Step.Prepares():
		hop.Hop = before.Hop
	case before.Version == hop.Version:
		hop = *before.DeepCopy()
	case before.Version == s.Version:
		hop.Hop = before.Hop + 1
	default:
		hop.Hop = before.Hop
	}

	hop.Hops = hop.Hop + int32(len(path)) - 1 //nolint:gosec // a path has a hop for each minor
	return hop
}

// FromTo names a hop. From is empty where no chart is known to have been applied completely.
func FromTo(from, to string) string {
	if from == "" {
		return "to chart " + to
	}
	return fmt.Sprintf("from chart %s to %s", from, to)
}

// decider has what every rule reads.
type decider struct {
	Observation
	spec v2alpha1.Upgrade
	hop  v2alpha1.UpgradeStatus
}

func (d decider) action(kind Kind) Action { return Action{Kind: kind, Upgrade: d.hop} }

func (d decider) deleteJob(job Job) Action {
	return Action{Kind: DeleteJob, Upgrade: d.hop, Job: job.Name}
}

// findJob returns the first Job that matches.
func (d decider) findJob(matches func(Job) bool) (Job, bool) {
	if at := slices.IndexFunc(d.Jobs, matches); at >= 0 {
		return d.Jobs[at], true
	}
	return Job{}, false
}

// ofStep reports whether a Job was created for a step of this hop.
func (d decider) ofStep(job Job, step v2alpha1.UpgradeStep) bool {
	return job.Step == step && job.Version == d.hop.Version
}

// AnnotateCommand is the command that sets an annotation. Flux removes those of kubectl's own field managers.
func AnnotateCommand(core *v2alpha1.GitLabCore, key, value string) string {
	return fmt.Sprintf("kubectl annotate gitlabcore -n %s %s --overwrite --field-manager=flux-client-side-apply %s=%s",
		core.Namespace, core.Name, key, value)
}

// AnnotationEntries returns the entries of an annotation that is a list.
func AnnotationEntries(core *v2alpha1.GitLabCore, key string) []string {
	return strings.FieldsFunc(core.Annotations[key], func(r rune) bool { return r == ',' || r == ' ' })
}

// Wait is reconciled again after half a minute, unless a watch is earlier.
func Wait(reason outcome.Reason, message string) outcome.Outcome {
	return outcome.Wait{Reason: reason, Message: message, After: 30 * time.Second}
}
