package upgradesim

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// State is what the model and a cluster have to agree on.
type State struct {
	Version string // The chart that is applied.
	Floor   string // The last chart that was begun.
	Target  string // The chart to go to.

	Hop        string               // status.upgrade.version
	Step       v2alpha1.UpgradeStep // status.upgrade.step
	ValuesHeld bool                 // status.upgrade.valuesHeld

	// Reason is that of the condition Progressing, while a hop waits or runs and the resource is not suspended.
	Reason string
	// Values is the number of the values that the Deployment of webservice has.
	Values int
	// Jobs are all of the instance, as JobState names them, sorted.
	Jobs []string
	// Service says that the Service of webservice exists.
	Service bool
	// Outage says that the status reports a missing object.
	Outage bool
}

// State returns what a cluster would show.
func (m *Model) State() State {
	status := m.core.Status
	state := State{
		Version: status.Version,
		Floor:   status.RanVersion(),
		Target:  status.TargetVersion,
		Values:  m.workload("webservice").wanted.values,
		Service: m.service,
		Outage:  m.outage && !m.core.Spec.Suspend,
	}
	if hop := status.Upgrade; hop != nil {
		state.Hop = hop.Version
		state.Step = hop.Step
		state.ValuesHeld = hop.ValuesHeld
		if !m.core.Spec.Suspend {
			state.Reason = m.reason
			if decision.HeldValues(&status) != nil {
				state.Reason = v2alpha1.ReasonValuesHeld
			}
		}
	}

	for _, j := range m.jobs {
		state.Jobs = append(state.Jobs, JobState(j.version, cmp.Or(string(j.step), j.app), j.state))
	}

	slices.Sort(state.Jobs)
	return state
}

// JobState is an entry of State.Jobs. A Job of an upgrade has a version and its step as its role, and any other its
// label app.
func JobState(version, role string, state readiness.State) string {
	return role + " " + version + " " + []string{"running", "complete", "failed"}[state]
}
