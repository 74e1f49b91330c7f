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
		p.repair(repairScope{})
	case decision.RepairUpdatable:
		p.repair(repairScope{skipResizedGitaly: true})
	case decision.RepairWithoutPods:
		p.repair(repairScope{skipPods: true})
	case decision.ReportMissing, decision.LeaveAlone:
	}
}

// repairScope says what a repair leaves out.
type repairScope struct {
	skipPods          bool // All workloads and Jobs.
	skipResizedGitaly bool // Gitaly, if it would come back with a volume of the old size.
}

// repair recreates missing objects from the operator's copy of what it applied last, if there is one.
func (p *pass) repair(scope repairScope) {
	if !p.copyKept {
		return
	}

	for i, w := range p.workloads {
		resized := w.app == "gitaly" && w.wanted.size != p.size
		skipped := scope.skipPods || scope.skipResizedGitaly && resized
		if w.gone && !skipped {
			p.checkKeysKept("pods are created")
			p.write(func() { p.workloads[i].gone = false })
		}
	}
	if !p.service {
		p.write(func() { p.service = true })
	}

	for _, wanted := range p.appliedJobs {
		if !scope.skipPods && !p.hasJob(wanted.name) {
			p.create(wanted)
		}
	}
}

// reportsLoss reports whether a condition says that a Secret with keys is gone.
func reportsLoss(c metav1.Condition) bool {
	return c.Reason == v2alpha1.ReasonSecretLost || c.Reason == v2alpha1.ReasonSecretMissing
}
