package decision

import (
	"errors"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Stage is a phase of a reconcile. The stage in which a reconcile ends decides which condition reports the outcome.
type Stage int

// The stages are listed in the order in which they run, so they can be compared with < and >.
const (
	// Gathering reads the inputs. Ending here leaves the condition Initialized unchanged.
	Gathering Stage = iota
	// Planning checks the spec and renders the chart. Initialized reports the outcome.
	Planning
	// Recording writes the rendered kinds into the status. Ending here leaves Initialized unchanged.
	Recording
	// Preparing generates Secrets and runs the hooks. Initialized reports the outcome.
	Preparing
	// Upgrading applies a part of the release for one step of an upgrade. Available reports the running workloads.
	Upgrading
	// Applying applies the whole release. Available reports the outcome.
	Applying
	// CheckingWorkloads checks the workloads once every object is applied. Available reports the outcome.
	CheckingWorkloads
)

// End returns an Ending with the given outcome at this stage.
func (s Stage) End(result outcome.Outcome) Ending { return Ending{Stage: s, Outcome: result} }

// Fail returns an Ending with an error at this stage.
func (s Stage) Fail(reason outcome.Reason, err error) Ending {
	return s.End(outcome.Fail{Reason: reason, Err: err})
}

// ReadFailed returns the Ending for a failed read from the cluster, which does not make the resource invalid.
func ReadFailed(err error) Ending { return Gathering.Fail(v2alpha1.ReasonDiscoveryFailed, err) }

// stageOfPostponedChange returns the stage at which a reconcile ends if it postpones a change.
// The stage is chosen so that Initialized stays True if it is True for the running version.
func stageOfPostponedChange(status *v2alpha1.ReleaseStatus) Stage {
	if apimeta.IsStatusConditionTrue(status.Conditions, v2alpha1.ConditionInitialized) {
		return Gathering
	}
	return Planning
}

// Ending is the result of an action: the stage that the reconcile has reached, and the outcome of that stage.
// The zero value lets the reconcile continue.
type Ending struct {
	Stage   Stage
	Outcome outcome.Outcome
}

// Stops reports whether the reconcile has to end.
func (e Ending) Stops() bool { return e.Outcome != nil && e.Outcome.Stops() }

// Initialized returns the outcome for the condition Initialized, or nil to leave the condition unchanged.
func (e Ending) Initialized() outcome.Outcome {
	switch e.Stage {
	case Gathering, Recording:
		return nil
	case Planning, Preparing:
		return e.Outcome
	case Upgrading, Applying, CheckingWorkloads:
		return outcome.Continue{}
	}
	return nil
}

// Reason returns the reason of the outcome. It is empty if the reconcile continues.
func (e Ending) Reason() outcome.Reason {
	switch result := e.Outcome.(type) {
	case outcome.Wait:
		return result.Reason
	case outcome.Refuse:
		return result.Reason
	case outcome.Fail:
		return result.Reason
	}
	return ""
}

// isFailedCall reports whether the cluster refused a call or did not answer it. Calls for a hook do not count.
func (e Ending) isFailedCall() bool {
	_, failed := e.Outcome.(outcome.Fail)
	return failed && !e.isStuckHook()
}

// isStuckHook reports whether a hook has failed or cannot start. Either state may last for days.
func (e Ending) isStuckHook() bool {
	if e.Reason() == v2alpha1.ReasonHooksFailed || e.Reason() == v2alpha1.ReasonHooksBlocked {
		return true
	}

	failure, _ := e.Outcome.(outcome.Fail)
	_, isHookError := errors.AsType[*HookError](failure.Err)
	return isHookError
}

// isWaitingForChart reports whether the chart is still being pulled or rendered, so that the spec is not checked yet.
// Such a reconcile is repeated within seconds.
func (e Ending) isWaitingForChart() bool {
	return e.Reason() == v2alpha1.ReasonRenderPending || e.Reason() == v2alpha1.ReasonChartPulling
}
