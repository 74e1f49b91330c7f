package upgradesim

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
)

// correctDrift looks after the running version in a pass that has applied nothing.
func (p *pass) correctDrift(upkeep decision.Upkeep, _ decision.Ending) {
	switch upkeep {
	case decision.Repair:
		p.repair(func(workload) bool { return false }, true)
	case decision.RepairUpdatable:
		p.repair(func(w workload) bool { return w.app == "gitaly" && w.wanted.size != p.size }, true)
	case decision.RepairWithoutPods:
		p.repair(func(workload) bool { return true }, false)
	case decision.ReportMissing, decision.LeaveAlone:
	}
}

// repair recreates what is missing of the copy, if there is one.
func (p *pass) repair(leaveOut func(workload) bool, withJobs bool) {
	if !p.copyKept {
		return
	}
	for i, w := range p.workloads {
		if w.gone && !leaveOut(w) {
			p.checkKeysKept("pods are created")
			p.write(func() { p.workloads[i].gone = false })
		}
	}
	if !p.service {
		p.write(func() { p.service = true })
	}
	for _, wanted := range p.appliedJobs {
		if withJobs && !p.hasJob(wanted.name) {
			p.create(wanted)
		}
	}
}

func reportsLoss(c metav1.Condition) bool {
	return c.Reason == v2alpha1.ReasonSecretLost || c.Reason == v2alpha1.ReasonSecretMissing
}
