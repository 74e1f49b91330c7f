package decision

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// State holds the facts that a reconcile has read before it changes anything. Choose turns them into a Plan.
type State struct {
	// Core is the resource that is reconciled.
	Core *v2alpha1.GitLabCore
	// Recovered is true if the version in Core was found in the namespace, and is not in the stored status yet.
	Recovered bool
	// Unresolved stops the reconcile if the resource is suspended or there is no version to deploy.
	Unresolved Ending
	// RequestedVersion is the chart version that the spec selects.
	RequestedVersion string
	// Upgradeable is a stopping outcome if the instance cannot go to the selected version.
	Upgradeable outcome.Outcome
	// Path lists the chart versions that an upgrade still has to apply. It is empty if there is no upgrade.
	Path []string
	// Incomplete is true if a source of values is missing.
	Incomplete bool
	// ValuesChanged is true if the user has changed the values since the running version was applied.
	ValuesChanged bool
	// Comparison tells whether those values are written for the requested chart.
	Comparison Comparison
	// Data tells whether the stored data of the instance is safe.
	Data Data
}

// Data is the result of package storeddata's checks of the encryption keys and the PersistentVolumeClaims.
type Data struct {
	// Keys is a stopping outcome while a Secret with keys is lost. It is never nil.
	Keys outcome.Outcome
	// Claims is a stopping outcome while a claim is lost or being deleted. It is never nil.
	Claims outcome.Outcome
	// ClaimsErr is the error from reading the claims, if any.
	ClaimsErr error
	// HasGenerator is true if a GitLabSecrets resource declares the lost Secrets.
	HasGenerator bool
	// GeneratorReports is true if the status of that GitLabSecrets already reports the loss.
	GeneratorReports bool
	// AwaitsCopy is set if the workloads still mount a deleted Secret, while the values name a copy of it.
	// It is the KeysPresent condition to report if the switch to the copy is held up.
	AwaitsCopy *metav1.Condition
}

// Task is the main work of a reconcile.
type Task int

const (
	// Stop applies no change.
	Stop Task = iota
	// ApplyVersion applies the whole release at its version.
	ApplyVersion
	// Upgrade takes the actions that Decide returns.
	Upgrade
)

// Plan is the work that Choose has selected for a reconcile.
type Plan struct {
	Task Task
	// Ending explains why the task is Stop.
	Ending Ending
	// HeldValues is the Progressing condition while changed values wait for a version that cannot be deployed, or nil.
	HeldValues *metav1.Condition
	// Request is the new value of status.requestedVersion.
	Request string
}

// Choose decides whether a reconcile stops, applies the current version or upgrades.
func Choose(state State) Plan {
	plan := Plan{Ending: state.Unresolved, HeldValues: HeldValues(&state.Core.Status)}
	if !plan.Ending.Stops() {
		plan.HeldValues, plan.Ending = state.postponeValues()
	}
	plan.Request = state.recordRequest(plan.HeldValues != nil)
	plan.Ending = state.stopForDataAtRisk(plan.Ending)

	switch {
	case plan.Ending.Stops():
		plan.Task = Stop
	case len(state.Path) > 0:
		plan.Task = Upgrade
	default:
		plan.Task = ApplyVersion
	}

	return plan
}

// postponeValues stops the reconcile if the changed values belong to a version that cannot be deployed.
func (s State) postponeValues() (progressing *metav1.Condition, end Ending) {
	status := &s.Core.Status
	switch {
	case !s.Upgradeable.Stops():
		return nil, Ending{}
	case s.Incomplete:
		// Nothing is applied without all sources, and postponed values must stay postponed.
		return HeldValues(status), Ending{}
	case status.Version == "" || s.Recovered:
		return nil, Ending{}
	}

	refused := refusedVersion{
		core:          s.Core,
		version:       s.RequestedVersion,
		cause:         s.Upgradeable,
		valuesChanged: s.ValuesChanged,
		comparison:    s.Comparison,
	}
	progressing, result := refused.postponeValues()
	if !result.Stops() {
		return nil, Ending{}
	}

	return progressing, stageOfPostponedChange(&status.ReleaseStatus).End(result)
}

// stopForDataAtRisk overrides the planned ending if a claim is at risk or a Secret with keys is lost.
func (s State) stopForDataAtRisk(planned Ending) Ending {
	// A claim at risk takes precedence over every other reason to stop, because it has no condition of its own.
	if s.Data.Claims.Stops() {
		return Gathering.End(s.Data.Claims)
	}
	if !s.Data.Keys.Stops() || s.Core.Spec.Suspend {
		return planned
	}

	switch {
	case s.Recovered:
		// The spec is checked first. The loss stops the reconcile later, before the recovered version is stored.
		return planned
	case s.Data.GeneratorReports:
		// The reconcile will wait for the GitLabSecrets, and repeat its message.
		return planned
	case s.Data.HasGenerator:
		// Keeping the stage leaves Initialized unchanged until the GitLabSecrets has noticed the loss.
		return planned.Stage.End(s.Data.Keys)
	default:
		return Preparing.End(s.Data.Keys)
	}
}

// reportLossFirst ends a reconcile with a loss that the GitLabSecrets reports, if a waiting change has kept the
// reconcile from getting as far as the GitLabSecrets.
func (s State) reportLossFirst(end Ending) Ending {
	lossUnreported := s.Data.GeneratorReports && s.Data.Keys.Stops() && end.Stage <= Planning
	takesPrecedence := s.Core.Spec.Suspend || s.Recovered || s.Data.Claims.Stops() || end.isFailedCall()
	if !lossUnreported || takesPrecedence {
		return end
	}
	return Preparing.End(s.Data.Keys)
}

// ReportsClaim reports whether the reason of a condition means that a claim is at risk.
func ReportsClaim(reason string) bool {
	return reason == v2alpha1.ReasonClaimTerminating || reason == v2alpha1.ReasonClaimLost
}

// ReportsSecret reports whether the reason of a condition means that a lost Secret blocks every change.
func ReportsSecret(reason string) bool {
	return reason == v2alpha1.ReasonSecretLost || reason == v2alpha1.ReasonSecretMissing
}
