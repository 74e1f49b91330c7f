package upgradesim

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// facts are what has happened, whatever the operator has seen or deleted. The laws are checked against them.
type facts struct {
	successes []job
	// failures are the migrations that have failed since a person last asked for another try.
	failures []job
	// valuesForTarget says that the values were written together with a later version, and that neither has changed since.
	valuesForTarget bool
	// valuesEdited says that a person may have changed the values since they were last applied.
	valuesEdited bool
	// visible are the lost Secrets that a whole reconcile could have seen, and accepted those that a person has given up.
	visible, accepted []string
	// unknown are those that were lost together with every trace of them.
	unknown []string
	// unapplied says that the resource was restored, and webservice was not applied since.
	unapplied bool
}

func (f *facts) clone() facts {
	out := *f
	out.successes = slices.Clone(f.successes)
	out.failures = slices.Clone(f.failures)
	out.visible = slices.Clone(f.visible)
	out.accepted = slices.Clone(f.accepted)
	out.unknown = slices.Clone(f.unknown)
	return out
}

// awaitsStart reports whether GitLab is down after a restore, so that no values but those of the spec can start it.
func (m *Model) awaitsStart() bool { return m.facts.unapplied && m.workload("webservice").gone }

func (f *facts) succeeded(j job) { f.successes = append(f.successes, j) }

func (f *facts) failed(j job) { f.failures = append(f.failures, j) }

func (f *facts) mayRetry() { f.failures = nil }

func (m *Model) ignores(hop string, step v2alpha1.UpgradeStep) bool {
	return m.core.Annotations[v2alpha1.AnnotationIgnoreHealth] == hop+"/"+string(step)
}

func (m *Model) recently(matches func(job) bool) bool {
	return slices.ContainsFunc(m.facts.successes, func(s job) bool { return matches(s) && m.now.Sub(s.at) < 12*time.Hour })
}

// checkBeginning is called before the floor rises.
func (m *Model) checkBeginning(hop v2alpha1.UpgradeStatus, path []string) {
	status, spec, to := m.core.Status, m.core.Spec.Upgrade, hop.Version
	m.facts.valuesForTarget = false
	if slices.ContainsFunc(m.jobs, func(j job) bool { return j.migrating() && j.pod == Hang }) {
		m.violate("G3: %s begins under running migrations", to)
	}
	if status.RanVersion() != status.Version {
		m.checkReplacement(to)
		return
	}
	patch := minorOf(to) == minorOf(status.Version)
	approved := m.core.Annotations[v2alpha1.AnnotationApproveUpgrade] == to
	unwell := slices.ContainsFunc(m.workloads, func(w workload) bool { return !w.healthy() }) ||
		slices.ContainsFunc(m.jobs, func(j job) bool { return j.ordinary() && j.state != readiness.Complete })
	switch hour := m.now.Hour(); {
	case m.workloadGone() && !m.ignores(to, v2alpha1.UpgradePreflight):
		m.violate("G3: %s begins without a workload", to)
	case unwell && !patch && !m.ignores(to, v2alpha1.UpgradePreflight):
		m.violate("G3: %s begins on an instance that is unwell", to)
	case spec.RequireApproval && !approved:
		m.violate("G3: %s begins without approval", to)
	case m.history.ExternalGitaly && !patch && !approved && !spec.ExternalGitalyKeptAhead:
		m.violate("G3: %s leaves the external Gitaly behind", to)
	case spec.Window != nil && (hour < 1 || hour >= 9) && !slices.Contains(path, m.core.Annotations[v2alpha1.AnnotationUpgradeNow]):
		m.violate("G3: %s begins outside the window", to)
	case !spec.SkipPreflight && !m.recently(func(s job) bool {
		return s.step == v2alpha1.UpgradePreflight && s.version == to && s.spec == m.spec && s.values == m.values
	}):
		m.violate("G3: %s begins without a preflight of this spec", to)
	case spec.Backup != nil && spec.Backup.Enabled && !m.recently(func(s job) bool { return s.step == v2alpha1.UpgradeBackup && majorOf(s.version) == majorOf(to) }):
		m.violate("G3: %s begins without a recent backup that outlasts it", to)
	}
}

// checkReplacement is called before a version takes the place of a hop that has begun, which passes no gate.
func (m *Model) checkReplacement(to string) {
	begun := m.core.Status.RanVersion()
	failed := slices.ContainsFunc(m.jobs, func(j job) bool {
		return j.version == begun && !j.step.Prepares() && j.state == readiness.Failed && j.pod != Evict
	})
	if minorOf(to) != minorOf(begun) {
		m.violate("G3: %s begins although %s is not complete", to, begun)
	}
	if !failed && m.core.Annotations[v2alpha1.AnnotationReplaceHop] != to {
		m.violate("G3: %s skips the gates although no migration of %s has failed", to, begun)
	}
}

// checkMigration is called before the Job of a step is created.
func (m *Model) checkMigration(hop v2alpha1.UpgradeStatus) {
	runs := func(app string) bool {
		w := m.workload(app)
		return w.wanted.version == hop.Version && w.rolled() || m.ignores(hop.Version, hop.Step)
	}
	prepared := slices.ContainsFunc(m.facts.successes, func(s job) bool { return s.step == v2alpha1.UpgradePreMigrations && s.version == hop.Version })
	switch {
	case slices.ContainsFunc(m.jobs, job.migrating):
		m.violate("G3: %s starts beside another Job on the database", hop.Step)
	case hop.Step != v2alpha1.UpgradeBatchedMigrations && !runs("gitaly"):
		m.violate("G3: %s starts before Gitaly is rolled out", hop.Step)
	case hop.Step == v2alpha1.UpgradeMigrations && (!runs("webservice") || !prepared):
		m.violate("G3: all migrations start before the new pods run")
	case slices.ContainsFunc(m.facts.failures, func(j job) bool { return j.step == hop.Step && j.version == hop.Version && j.spec == m.spec }):
		m.violate("G3: the failed Job of %s runs again although nobody asked for that", hop.Step)
	}
}

// checkDeletion is called before the decision deletes a Job.
func (m *Model) checkDeletion(name string) {
	j := m.jobs[slices.IndexFunc(m.jobs, func(j job) bool { return j.name == name })]
	backup := m.core.Spec.Upgrade.Backup
	needed := j.migrating() && j.step != v2alpha1.UpgradeBatchedMigrations || j.step == v2alpha1.UpgradeBackup && backup != nil && backup.Enabled
	if needed && j.state == readiness.Running && j.pod == Hang {
		m.violate("G3: Job %s is deleted while it is at work", name)
	}
}

// checkCompletion is called before a hop counts as complete.
func (m *Model) checkCompletion(hop v2alpha1.UpgradeStatus) {
	unwell := slices.ContainsFunc(m.workloads, func(w workload) bool { return w.wanted.version != hop.Version || !w.rolled() }) ||
		slices.ContainsFunc(m.jobs, func(j job) bool {
			return j.state != readiness.Complete && slices.ContainsFunc(m.appliedJobs, func(a job) bool { return a.name == j.name })
		})
	if unwell && !m.ignores(hop.Version, hop.Step) {
		m.violate("G3: %s is complete although a workload or a Job is not", hop.Version)
	}
	if !slices.ContainsFunc(m.facts.successes, func(s job) bool { return s.step == v2alpha1.UpgradeMigrations && s.version == hop.Version }) {
		m.violate("G3: %s is complete without its migrations", hop.Version)
	}
}

// checkRepaired is called after each reconcile that ran to its end.
func (m *Model) checkRepaired() {
	makesRoom := m.workload("gitaly").wanted.size != m.size
	repairable := m.copyKept && (!m.service || len(m.unaccepted()) == 0 && !makesRoom && !m.asksForCopy())
	if (!m.service || m.workloadGone()) && (repairable || !m.outage) {
		m.violate("G5: an object stays deleted while the status says %s %s", m.reason, m.blocked)
	}
	mayBeOlder := m.reason == v2alpha1.ReasonDowngradeRefused || m.reason == v2alpha1.ReasonVersionUnresolved // Its database may be so too.
	// Values that were held while the restored pods still ran stay held. The outage is reported then.
	heldBefore := m.refused() && m.outage && strings.Contains(m.message, "values are postponed")
	if m.awaitsStart() && m.blocked == "" && !mayBeOlder && !heldBefore {
		m.violate("G5: the restored instance stays down while the status says %s", m.reason)
	}
	if m.reason == v2alpha1.ReasonWaitingForApproval && !m.core.Spec.Upgrade.RequireApproval && !strings.Contains(m.message, "Gitaly") {
		m.violate("G4: the status does not say why the hop needs approval")
	}
	for _, j := range m.jobs {
		hop := m.core.Status.Upgrade
		if j.pod == Evict && hop != nil && j.version == hop.Version && j.step == hop.Step && strings.Contains(m.message, j.name) {
			m.violate("G4: the evicted Job of %s is reported instead of being tried again", j.step)
		}
	}
}

// refused reports whether the status says that the version cannot be gone to.
func (m *Model) refused() bool {
	return m.reason == v2alpha1.ReasonPreflightRejected || m.reason == v2alpha1.ReasonDowngradeRefused || m.reason == v2alpha1.ReasonVersionUnresolved
}

// bothAreNew reports whether an edit of version and values has changed both, also against what the operator saw last, before any hop has begun.
func (m *Model) bothAreNew(values int) bool {
	status, target := &m.core.Status, m.target()
	newValues := values != m.values && strconv.Itoa(values) != status.WrittenValuesDigest
	seen := target == status.Version || target == status.TargetVersion || target == status.RejectedVersion
	if m.unreleased() != nil {
		seen = m.reason == v2alpha1.ReasonVersionUnresolved
	}
	known := status.EffectiveValuesDigest != "" && !m.facts.unapplied // After a restore, nothing says which values ran.
	return newValues && status.RanVersion() == status.Version && !seen && known
}

// checkValuesFit is called before the running version gets the values of the spec.
func (m *Model) checkValuesFit() {
	changes := m.workload("webservice").wanted.values != m.values
	asksOther := m.target() != m.core.Status.Version || m.unreleased() != nil
	if changes && m.facts.valuesForTarget && asksOther && !m.awaitsStart() {
		m.violate("G5: the running chart gets values that came with version %s", m.target())
	}
}

// checkValuesApplied is called after each reconcile that ran to its end. Values are applied, or the status says what they wait for.
func (m *Model) checkValuesApplied() {
	hop := m.core.Status.Upgrade
	held := (hop != nil && hop.ValuesHeld || m.refused()) && strings.Contains(m.message, "values are postponed")
	if held && !m.facts.valuesEdited {
		m.violate("G5: values wait although no person has changed them")
	}
	held = held || m.recovered && m.refused() // Its spec would be refused as a new one.
	jobRuns := m.reason == string(v2alpha1.UpgradePreflight) || m.reason == string(v2alpha1.UpgradeBackup)
	if held || jobRuns || m.blocked != "" || strings.Contains(m.message, "waits for running migrations") {
		return
	}
	if slices.ContainsFunc(m.workloads, func(w workload) bool { return w.wanted.values != m.values }) {
		m.violate("G5: the values are not applied, and the status says only %s", m.reason)
	}
}

// checkApplicable is called before the workloads get the values of the spec.
func (m *Model) checkApplicable() {
	if gitaly := m.workload("gitaly"); !gitaly.gone && gitaly.wanted.size != m.size {
		m.violate("G9: Gitaly was re-created with a volume that the change cannot update")
	}
	if m.history.Hook && !slices.ContainsFunc(m.facts.successes, func(s job) bool { return s.app == appHook && s.values == m.values }) {
		m.violate("G7: pods get values that no hook has run for")
	}
}

// checkRestarted is called after each reconcile that ran to its end. Only lost keys, a running hook and a pause excuse an old password.
func (m *Model) checkRestarted(keysWereMissing bool) {
	hookRuns := slices.ContainsFunc(m.jobs, func(j job) bool { return j.app == appHook && j.state == readiness.Running })
	if keysWereMissing || m.recovered || hookRuns && m.initializedReason() == v2alpha1.ReasonHooksRunning {
		return
	}
	for _, w := range m.workloads {
		if w.stale && w.wanted.phase != "paused" {
			m.violate("G5: %s keeps its old password while the status says %s %s", w.app, m.reason, m.blocked)
		}
	}
}

func (p *pass) noteDeletedBackup(name string) {
	for _, j := range p.jobs {
		if j.name == name && j.step == v2alpha1.UpgradeBackup && j.state == readiness.Failed && j.pod != Evict {
			p.replacedBackup = &j
		}
	}
}

// checkBackupValues is called after each reconcile that ran to its end. A backup has the values of the spec unless they
// are postponed, and then no edit repeats it. After a restore, nothing says which values the workloads have.
func (p *pass) checkBackupValues(valuesKnown bool) {
	if !p.backupOfOldValues || !valuesKnown {
		return
	}

	if !strings.Contains(p.message, "values are postponed") {
		p.violate("G15: a backup starts before the values are applied")
	}
	if p.replacedBackup != nil && p.now.Sub(p.replacedBackup.at) < 12*time.Hour {
		p.violate("G15: an edit that is postponed repeats the failed backup")
	}
}
