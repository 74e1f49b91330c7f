package decision

import (
	"errors"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Stage is how far a reconcile came. The conditions follow from its stage and its outcome.
type Stage int

// The stages of a reconcile, in their order.
const (
	// Gathering reads the inputs. A reconcile that ends here says nothing about the resource.
	Gathering Stage = iota
	// Planning checks the spec and renders its chart; Initialized says how it ended.
	Planning
	// Recording writes the kinds of the release into the status. A reconcile that ends here says
	// nothing about the resource.
	Recording
	// Preparing generates Secrets and runs the hooks; Initialized says how it ended.
	Preparing
	// Upgrading applies a part of the release, on the way to its version. Available reports the running workloads.
	Upgrading
	// Applying applies the release; Available says how it ended.
	Applying
	// CheckingWorkloads comes when every object is applied; Available says how it ended.
	CheckingWorkloads
)

// Ending is where and why a reconcile ends. The zero value lets it go on.
type Ending struct {
	Stage   Stage
	Outcome outcome.Outcome
}

// Stops reports whether the reconcile ends.
func (e Ending) Stops() bool { return e.Outcome != nil && e.Outcome.Stops() }

// End returns the ending with an outcome at this stage.
func (s Stage) End(o outcome.Outcome) Ending { return Ending{Stage: s, Outcome: o} }

// Fail returns the ending with an error at this stage.
func (s Stage) Fail(reason outcome.Reason, err error) Ending {
	return s.End(outcome.Fail{Reason: reason, Err: err})
}

// ReadFailed is Fail for a read, which says nothing about the resource.
func ReadFailed(err error) Ending { return Gathering.Fail(v2alpha1.ReasonDiscoveryFailed, err) }

// Initialized is the outcome that the condition of that name reports. Nil leaves the condition as it was.
func (e Ending) Initialized() outcome.Outcome {
	switch e.Stage {
	case Planning, Preparing:
		return e.Outcome
	case Upgrading, Applying, CheckingWorkloads:
		return outcome.Continue{}
	case Gathering, Recording:
	}
	return nil
}

// Reason is empty for an ending that does not stop.
func (e Ending) Reason() outcome.Reason {
	switch o := e.Outcome.(type) {
	case outcome.Wait:
		return o.Reason
	case outcome.Refuse:
		return o.Reason
	case outcome.Fail:
		return o.Reason
	}
	return ""
}

// callFailed reports whether the cluster refused a call or did not answer it, other than one for a hook.
func (e Ending) callFailed() bool {
	_, fails := e.Outcome.(outcome.Fail)
	return fails && !e.hookStuck()
}

// hookStuck reports whether a hook has failed or cannot start, which may last for days.
func (e Ending) hookStuck() bool {
	failure, _ := e.Outcome.(outcome.Fail)
	_, refused := errors.AsType[*HookError](failure.Err)
	return refused || e.Reason() == v2alpha1.ReasonHooksFailed || e.Reason() == v2alpha1.ReasonHooksBlocked
}

// waitsBriefly reports whether the reconcile could not check the spec yet, and tries again in seconds.
func (e Ending) waitsBriefly() bool {
	return e.Reason() == v2alpha1.ReasonRenderPending || e.Reason() == v2alpha1.ReasonChartPulling
}

// State is what a reconcile has read before it changes anything.
type State struct {
	// Core is the resource. Recovered says that its version was found in the namespace, and is not
	// in the stored status yet.
	Core      *v2alpha1.GitLabCore
	Recovered bool
	// Unresolved stops where the resource is suspended, or there is no version to work on.
	Unresolved Ending
	// Asked is the version that the spec selects, and Upgradeable says whether the instance can go there.
	Asked       string
	Upgradeable outcome.Outcome
	// Path are the chart versions from the applied one to the target.
	Path []string
	// Incomplete says that a source of values is missing.
	Incomplete bool
	// ValuesChanged says that a person has changed the values since the running version was applied.
	ValuesChanged bool
	Data          Data
}

// Data is the verdict of package storeddata on the keys and the claims.
type Data struct {
	// Keys stops while a Secret is lost, and Claims while a claim is at risk. Neither is nil.
	Keys, Claims outcome.Outcome
	// ClaimsErr says why the claims could not be read.
	ClaimsErr error
	// HasGenerator says that a GitLabSecrets declares the lost Secrets, and GeneratorReports that
	// its status reports the loss.
	HasGenerator, GeneratorReports bool
	// AwaitsCopy describes a deleted Secret that the workloads mount and whose copy the values
	// name. It is nil if there is none.
	AwaitsCopy *metav1.Condition
}

// Task is the main work of a reconcile.
type Task int

// The tasks.
const (
	// Stop applies no change.
	Stop Task = iota
	// ApplyVersion applies the whole release at its version.
	ApplyVersion
	// Upgrade takes the actions of Decide.
	Upgrade
)

// Plan is what a reconcile does.
type Plan struct {
	Task Task
	// Ending is that of the task Stop.
	Ending Ending
	// HeldValues is the condition Progressing while values wait with a version that cannot be deployed, and else nil.
	HeldValues *metav1.Condition
}

// Choose returns the plan of a reconcile. A claim at risk comes before every other reason to stop,
// since no other condition reports it. A lost Secret comes next, except for a suspension.
func Choose(s State) Plan {
	p := Plan{Ending: s.Unresolved, HeldValues: HeldValues(&s.Core.Status)}
	if !p.Ending.Stops() {
		p.HeldValues, p.Ending = s.postponeValues()
	}

	switch {
	case s.Data.Claims.Stops():
		p.Ending = Ending{Outcome: s.Data.Claims}
	case !s.Data.Keys.Stops() || s.Core.Spec.Suspend:
	case s.Recovered: // Its spec is checked first. The loss stops it before its version is stored.
	case s.Data.GeneratorReports: // The reconcile waits for the GitLabSecrets, and reports its words.
	case s.Data.HasGenerator: // It has not noticed yet. Initialized stays as it is until it has.
		p.Ending.Outcome = s.Data.Keys
	default:
		p.Ending = Ending{Stage: Preparing, Outcome: s.Data.Keys}
	}

	switch {
	case p.Ending.Stops():
		p.Task = Stop
	case len(s.Path) > 0:
		p.Task = Upgrade
	default:
		p.Task = ApplyVersion
	}

	return p
}

// postponeValues stops a reconcile whose values came with a version that cannot be deployed.
func (s State) postponeValues() (*metav1.Condition, Ending) {
	status := &s.Core.Status
	switch {
	case !s.Upgradeable.Stops():
		return nil, Ending{}
	case s.Incomplete:
		return HeldValues(status), Ending{} // Nothing is applied, and postponed values stay so.
	case status.Version == "" || s.Recovered:
		return nil, Ending{}
	}

	held, o := holdValues(refusal{Core: s.Core, Version: s.Asked, Why: s.Upgradeable, ValuesChanged: s.ValuesChanged})
	if !o.Stops() {
		return nil, Ending{}
	}

	return held, Ending{Stage: StageOfHold(&status.ReleaseStatus), Outcome: o}
}

// StageOfHold is the stage of a reconcile that postpones a change. It leaves Initialized alone if
// that is True for the running version.
func StageOfHold(s *v2alpha1.ReleaseStatus) Stage {
	if apimeta.IsStatusConditionTrue(s.Conditions, v2alpha1.ConditionInitialized) {
		return Gathering
	}
	return Planning
}

// ReportsClaim reports whether the reason of a condition is about a claim at risk.
func ReportsClaim(reason string) bool {
	return reason == v2alpha1.ReasonClaimTerminating || reason == v2alpha1.ReasonClaimLost
}

// ReportsSecret reports whether the reason of a condition is about a Secret whose loss stops every change.
func ReportsSecret(reason string) bool {
	return reason == v2alpha1.ReasonSecretLost || reason == v2alpha1.ReasonSecretMissing
}
