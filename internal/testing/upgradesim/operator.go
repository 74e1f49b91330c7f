package upgradesim

import (
	"errors"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// pass performs the actions of one reconcile on the model. Package decision gives their order. Its status is stored at
// its end, unless the operator is killed before.
type pass struct {
	*Model
	status v2alpha1.GitLabCoreStatus
	hops   upgrade.History
	path   []string
	keys   storeddata.KeysVerdict
	// appliedValues says that the workloads got the values of the spec.
	appliedValues bool
	// backupOfOldValues says that the pass has started a backup from workloads without the values of the spec.
	backupOfOldValues bool
	// replacedBackup is the failed backup that the pass has deleted, or nil.
	replacedBackup *job
	// raised is the version that this pass has recorded as attempted, if any.
	raised string
	// hookToken identifies the run of the hooks that this pass has come to.
	hookToken string
	// reason and message are what this pass will report of the upgrade.
	reason, message string
}

// write makes one change, unless the operator is dead.
func (m *Model) write(change func()) {
	if m.writes != m.dieAt {
		m.writes++
		change()
	}
}

// restart forgets what the operator has only in memory.
func (m *Model) restart() { m.dieAt, m.pause, m.failure = -1, hookPause{}, nil }

// target is the version that is asked for or followed, or the one that is kept where that is a downgrade or has no
// chart.
func (m *Model) target() string {
	spec, status := m.core.Spec.Version, &m.core.Status
	if spec.Type == v2alpha1.VersionStatic {
		asked := slices.Index(m.history.Charts, spec.Version)
		begun := slices.Index(m.history.Charts, status.RanVersion())
		return m.history.Charts[max(asked, begun)]
	}

	target, err := version.Follow(spec, m.released, version.RunningOf(status))
	switch {
	case err == nil:
		return target
	case status.Upgrading():
		return status.TargetVersion
	}
	return status.RanVersion()
}

// reconcile runs the operator once, and checks the laws if the operator survives to the end.
func (m *Model) reconcile() {
	if m.core.Spec.Suspend {
		return
	}

	m.noteUnknown()
	keysMissing := len(m.lost) > 0
	stored := &m.core.Status
	valuesKnown := stored.EffectiveValuesDigest != ""
	p := &pass{Model: m, status: *stored.DeepCopy()}
	state := p.read()
	if stored.Upgrade != nil {
		p.hops = p.status.UpgradeHops
	}

	p.hops = p.hops.Planned(stored.Version, p.path)
	var upgraded decision.UpgradeResult
	summary := decision.Run(state, decision.Actions{
		PatchJobs:    func() {}, // The model has no sidecars.
		ProtectKeys:  p.protectKeys,
		RecordClaims: func() error { return nil }, // The model has no claims.
		ApplyVersion: func() decision.Ending { return p.applyVersion(false) },
		Upgrade: func() (end decision.Ending) {
			upgraded, end = p.upgrade()
			return end
		},
		DeleteOtherHooks: func() error {
			p.deleteJobs(func(j job) bool { return j.runningHook() && j.spec != p.hookToken })
			return nil
		},
		CorrectDrift: p.correctDrift,
		Inspect: func(end decision.Ending) {
			m.outage = end.Stops() && end.Stage < decision.Upgrading && (!m.service || m.workloadGone())
		},
		Restart: p.restartPods,
	})
	if p.raised != "" {
		stored.LastAttemptedVersion = p.raised
		p.status.LastAttemptedVersion = p.raised
	}
	if m.writes != m.dieAt {
		p.report(summary, upgraded)
		m.recordLost = false
		m.checkLossReported()
		m.checkRepaired()
		m.facts.valuesEdited = m.facts.valuesEdited && !p.appliedValues
		m.checkValuesApplied()
		p.checkBackupValues(valuesKnown)
		m.checkRestarted(keysMissing)
	}
}

// upgrade takes the current hop as far as one reconcile can.
func (p *pass) upgrade() (decision.UpgradeResult, decision.Ending) {
	if p.recovered && decision.Cancelable(&p.core.Status) {
		if end := p.render(); end.Stops() {
			return decision.UpgradeResult{}, end
		}
	}

	hop := decision.Hop(&p.core.Status, p.path, p.now)
	observations := 0
	return decision.RunUpgrade(decision.UpgradeActions{
		Observe: func(stepApplied bool) (decision.Observation, error) {
			if p.writes == p.dieAt {
				return decision.Observation{}, errors.New("the operator is dead")
			}
			observations++
			if observations == decision.MaxActions {
				p.violate("one reconcile does not end")
			}
			return p.observe(stepApplied), nil
		},
		PatchJobs: func() {},
		Decided:   p.noteAction,
		DeleteJob: func(name string) error {
			p.checkDeletion(name)
			p.noteDeletedBackup(name)
			p.deleteJobs(func(j job) bool { return j.name == name })
			return nil
		},
		StartPreparation: func(step v2alpha1.UpgradeStep) (outcome.Outcome, decision.Ending) {
			if step == v2alpha1.UpgradeBackup {
				p.backupOfOldValues = p.workload("webservice").wanted.values != p.values
			}
			p.start(hop.Version, step)
			return nil, decision.Ending{}
		},
		ApplyStep: func() decision.Ending { return p.applyStep(hop) },
		StartJob: func() decision.Ending {
			p.checkMigration(hop)
			p.start(hop.Version, hop.Step)
			return decision.Upgrading.End(outcome.Continue{})
		},
		ApplyRunning: func(decision.Action) decision.Ending { return p.applyVersion(true) },
	})
}

// render stands for rendering the chart, with the checks that can stop a reconcile there.
func (p *pass) render() decision.Ending {
	return decision.RunRender(decision.RenderActions{CheckPlan: p.checkMove, StoreRecovered: p.storeRecovered})
}

// storeRecovered stores the version of a restored resource, unless its keys are lost.
func (p *pass) storeRecovered() decision.Ending {
	if !p.recovered {
		return decision.Ending{}
	}

	p.recovered = p.keys.Outcome.Stops()
	return decision.Preparing.End(p.keys.Outcome)
}

// deleteJobs deletes the chosen Jobs in one write.
func (p *pass) deleteJobs(chosen func(job) bool) {
	if slices.ContainsFunc(p.jobs, chosen) {
		p.write(func() { p.jobs = slices.DeleteFunc(p.jobs, chosen) })
	}
}

// start creates the Job of a step of an upgrade.
func (p *pass) start(version string, step v2alpha1.UpgradeStep) {
	j := job{
		name:    "instance-" + string(step) + "-" + strconv.Itoa(p.writes) + "x",
		app:     appMigrations,
		version: version,
		step:    step,
		spec:    p.spec,
		values:  p.values,
	}
	if step == v2alpha1.UpgradeBackup {
		j.app = "toolbox"
	}

	p.create(j)
}

// create adds a Job, whose pod lacks its image if the values break it.
func (p *pass) create(j job) {
	j.at = p.now
	if Breaks(j.values, j.app) {
		j.pod = NoImage
	}

	p.write(func() { p.jobs = append(p.jobs, j) })
}

func (m *Model) hasJob(name string) bool {
	return containsJob(m.jobs, name)
}

func containsJob(jobs []job, name string) bool {
	return slices.ContainsFunc(jobs, func(j job) bool { return j.name == name })
}

// noteAction records a completed hop or a passed backup in the status.
func (p *pass) noteAction(action decision.Action) {
	version := action.Upgrade.Version
	if action.Kind == decision.CompleteHop {
		p.checkCompletion(action.Upgrade)
		p.status.Version = version
	}

	for _, j := range p.jobs {
		if j.version == version && j.step == v2alpha1.UpgradeBackup && slices.Contains(action.Passed, j.step) {
			p.hops.Pass(version, j.step, j.at, "")
		}
	}
}
