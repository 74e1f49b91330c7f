package upgradesim

import (
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// pass is one reconcile of the model. Its status is stored at its end, unless the operator is killed before.
type pass struct {
	*Model
	status  v2alpha1.GitLabCoreStatus
	hops    upgrade.History
	path    []string
	applied bool
	// raised is the floor once this pass has raised it.
	raised          string
	reason, message string
}

// write makes one change, unless the operator is dead.
func (m *Model) write(change func()) {
	if m.writes != m.dieAt {
		m.writes++
		change()
	}
}

// target is the version that is asked for, or the floor where that would be a downgrade.
func (m *Model) target() string {
	asked, floor := m.core.Spec.Version.Version, m.core.Status.RanVersion()
	return m.history.Charts[max(slices.Index(m.history.Charts, asked), slices.Index(m.history.Charts, floor))]
}

func (m *Model) reconcile() {
	if m.core.Spec.Suspend {
		return
	}
	old := &m.core.Status
	p := &pass{Model: m, status: *old.DeepCopy()}
	p.status.TargetVersion, m.outage = m.target(), false
	if old.Version != p.status.TargetVersion {
		p.path, _ = version.Path(old.Version, old.LastAttemptedVersion, p.status.TargetVersion, m.history.Charts)
	}
	if old.Upgrade != nil {
		p.hops = p.status.UpgradeHops
	}
	if p.hops = p.hops.Planned(old.Version, p.path); len(p.path) == 0 {
		p.applyVersion(false)
	} else {
		p.upgrade()
	}
	if p.raised != "" {
		old.LastAttemptedVersion, p.status.LastAttemptedVersion = p.raised, p.raised
	}
	if m.writes != m.dieAt {
		p.report()
		m.checkRepaired()
	}
}

func (p *pass) upgrade() {
	for range 12 {
		action := decision.Decide(p.observe())
		p.notePreparation(action)
		if p.writes == p.dieAt || p.act(action) {
			return
		}
	}
	p.violate("one reconcile does not end")
}

// act reports whether the action ends the pass.
func (p *pass) act(action decision.Action) bool {
	hop := action.Upgrade
	switch action.Kind {
	case decision.DeleteJob:
		p.checkDeletion(action.Job)
		p.write(func() { p.jobs = slices.DeleteFunc(p.jobs, func(j job) bool { return j.name == action.Job }) })
	case decision.StartPreflight:
		p.start(hop.Version, v2alpha1.UpgradePreflight)
	case decision.StartBackup:
		p.start(hop.Version, v2alpha1.UpgradeBackup)
	case decision.StartJob:
		p.checkMigration(hop)
		p.start(hop.Version, hop.Step)
	case decision.ApplyStep:
		p.applyStep(hop)
	default:
		p.end(action)
		return true
	}
	return false
}

func (p *pass) end(action decision.Action) {
	hop := action.Upgrade
	switch p.reason = string(hop.Step); o := action.Outcome.(type) {
	case outcome.Refuse:
		p.reason, p.message = string(o.Reason), o.Message
	case outcome.Wait:
		if p.message = o.Message; o.Reason != v2alpha1.ReasonUpgrading {
			p.reason = string(o.Reason)
		}
	}
	switch {
	case action.Kind == decision.HoldAndApplyValues:
		p.applyVersion(true)
	case action.Kind == decision.CompleteHop:
		p.checkCompletion(hop)
		p.status.Version = hop.Version
	case !p.applied:
		p.repair()
	}
	if begun := p.status.BegunHop(); action.Holds() || p.applied || begun != nil && begun.Version == hop.Version {
		p.status.Upgrade = &hop
	} else {
		p.reason = v2alpha1.ReasonProgressing
	}
}

func (p *pass) start(version string, step v2alpha1.UpgradeStep) {
	name := "instance-" + string(step) + "-" + strconv.Itoa(p.writes) + "x"
	p.write(func() {
		p.jobs = append(p.jobs, job{name: name, version: version, step: step, spec: p.spec, values: p.values, at: p.now})
	})
}

func (p *pass) applyStep(hop v2alpha1.UpgradeStatus) {
	if p.core.Status.RanVersion() != hop.Version {
		p.checkBeginning(hop, p.path)
		p.write(func() { p.raised = hop.Version })
	}
	phase := ""
	switch hop.Step {
	case v2alpha1.UpgradePreMigrations:
		phase = "paused"
	case v2alpha1.UpgradeRollout, v2alpha1.UpgradeMigrations:
		phase = "bypass"
	}
	p.apply(hop.Version, phase, p.ordinaryJobs(hop.Version)[1:])
	p.applied = true
}

// ordinaryJobs are those that a chart renders, the migrations first. Their names change with the version and the values.
func (p *pass) ordinaryJobs(version string) []job {
	suffix := version + "-" + strconv.Itoa(p.values)
	jobs := []job{{name: "instance-migrations-" + suffix}, {name: "instance-registry-" + suffix, registry: true}}
	if !p.history.RegistryJob {
		return jobs[:1]
	}
	return jobs
}

// applyVersion applies and prunes the running version.
func (p *pass) applyVersion(waiting bool) {
	version := p.status.Version
	jobs := p.ordinaryJobs(version)
	migrations := jobs[0].name
	standsIn := func(j job) bool {
		return j.step == v2alpha1.UpgradeMigrations && j.state == readiness.Complete && j.version == version && j.values == p.values
	}
	if !slices.ContainsFunc(p.jobs, standsIn) {
		standsIn = func(j job) bool {
			return j.migrating() && j.pod == Hang && j.name != migrations && j.step != v2alpha1.UpgradeBatchedMigrations
		}
	}
	kept := slices.Clone(jobs)
	if slices.ContainsFunc(p.jobs, standsIn) {
		jobs = jobs[1:]
	}
	p.apply(version, "", jobs)
	obsolete := func(j job) bool {
		return !standsIn(j) && (!waiting || !j.step.Prepares()) && !slices.ContainsFunc(kept, func(k job) bool { return k.name == j.name })
	}
	if slices.ContainsFunc(p.jobs, obsolete) {
		p.write(func() { p.jobs = slices.DeleteFunc(p.jobs, obsolete) })
	}
}

func (p *pass) apply(version, phase string, jobs []job) {
	p.status.EffectiveValuesDigest = strconv.Itoa(p.values)
	if p.writes != p.dieAt {
		p.appliedJobs, p.copyKept = jobs, true
	}
	for i, w := range p.workloads {
		next := w
		if next.version, next.values = version, p.values; w.app == "webservice" {
			next.phase = phase
		}
		if next != w {
			next.rolled = false
			p.write(func() { p.workloads[i] = next })
		}
	}
	p.repair()
}

// repair recreates what is missing of the copy, or reports the outage.
func (p *pass) repair() {
	if !p.copyKept {
		p.outage = !p.service
		return
	}
	if !p.service {
		p.write(func() { p.service = true })
	}
	for _, wanted := range p.appliedJobs {
		if !p.hasJob(wanted.name) {
			p.write(func() { p.jobs = append(p.jobs, wanted) })
		}
	}
}

func (m *Model) hasJob(name string) bool {
	return slices.ContainsFunc(m.jobs, func(j job) bool { return j.name == name })
}

func (p *pass) notePreparation(action decision.Action) {
	version := action.Upgrade.Version
	for _, j := range p.jobs {
		if j.version == version && j.step == v2alpha1.UpgradeBackup && slices.Contains(action.Passed, j.step) {
			p.hops.Pass(version, j.step, j.at, "")
		}
	}
}

// report stores the status.
func (p *pass) report() {
	s, old := &p.status, &p.core.Status
	if s.Version == s.TargetVersion {
		s.Upgrade = nil
	}
	if u := s.Upgrade; u != nil && u.Version != s.Version {
		p.hops.Enter(u.Version, u.Step, u.StepStartedAt.Time)
	}
	s.UpgradeHops, s.Conditions = p.hops, []metav1.Condition{{
		Type: v2alpha1.ConditionUpgradeable, Reason: p.reason, Message: p.message, ObservedGeneration: p.core.Generation,
	}}
	if s.Version != old.Version || p.reason != p.Model.reason || (s.Upgrade == nil) != (old.Upgrade == nil) ||
		s.Upgrade != nil && (s.Upgrade.Step != old.Upgrade.Step || s.Upgrade.Version != old.Upgrade.Version) {
		p.writes++
	}
	p.core.Status, p.Model.reason, p.Model.message = *s, p.reason, p.message
}
