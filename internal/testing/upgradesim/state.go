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
	// Version is the chart that is applied, Floor the last one that was begun, and Target the one to go to.
	Version, Floor, Target string
	// Hop, Step and ValuesHeld are those of status.upgrade.
	Hop        string
	Step       v2alpha1.UpgradeStep
	ValuesHeld bool
	// Reason is that of the condition Progressing, while a hop waits or runs and the resource is not suspended.
	Reason string
	// Values is the number of the values that the Deployment of webservice has.
	Values int
	// Jobs are all of the instance, as JobState names them, sorted.
	Jobs []string
	// Service says that the Service of webservice exists, and Outage that its absence is reported.
	Service, Outage bool
}

// State returns what a cluster would show.
func (m *Model) State() State {
	status := m.core.Status
	s := State{
		Version: status.Version, Floor: status.RanVersion(), Target: status.TargetVersion, Values: m.workload("webservice").wanted.values,
		Service: m.service, Outage: m.outage && !m.core.Spec.Suspend,
	}
	if u := status.Upgrade; u != nil {
		if s.Hop, s.Step, s.ValuesHeld = u.Version, u.Step, u.ValuesHeld; !m.core.Spec.Suspend {
			s.Reason = m.reason
			if decision.HeldValues(&status) != nil {
				s.Reason = v2alpha1.ReasonValuesHeld
			}
		}
	}
	for _, j := range m.jobs {
		s.Jobs = append(s.Jobs, JobState(j.version, cmp.Or(string(j.step), j.app), j.state))
	}
	slices.Sort(s.Jobs)
	return s
}

// JobState is an entry of State.Jobs. A Job of an upgrade has a version and its step as its role, and any other its label app.
func JobState(version, role string, state readiness.State) string {
	return role + " " + version + " " + []string{"running", "complete", "failed"}[state]
}
