package upgradesim

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// This file checks the laws about upgrades and values, which the package comment lists. It imports nothing of the
// operator, so that a bug there cannot hide in the check too. A hop is the upgrade from one chart to the next.

// resultLifetime is how long the result of a preflight or a backup counts.
const resultLifetime = 12 * time.Hour

// facts are what has happened, whatever the operator has seen or deleted. The laws are checked against them.
type facts struct {
	successes []job
	// failures are the migrations that have failed since a person last asked for another try.
	failures []job
	// valuesForTarget says that the values were written together with a later version, and that neither has changed
	// since.
	valuesForTarget bool
	// valuesEdited says that a person may have changed the values since they were last applied.
	valuesEdited bool
	// visible are the lost Secrets that a whole reconcile could have seen.
	visible []string
	// accepted are the lost Secrets that a person has given up.
	accepted []string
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

// mayRetry notes that a person has asked for another try of the failed migrations.
func (f *facts) mayRetry() { f.failures = nil }

// ignoresHealth reports whether a person has told a step of a hop to ignore the instance's health.
func (m *Model) ignoresHealth(hop string, step v2alpha1.UpgradeStep) bool {
	return m.core.Annotations[v2alpha1.AnnotationIgnoreHealth] == hop+"/"+string(step)
}

// succeededRecently reports whether a matching Job has succeeded, and its result still counts.
func (m *Model) succeededRecently(matches func(job) bool) bool {
	return slices.ContainsFunc(m.facts.successes, func(j job) bool {
		return matches(j) && m.now.Sub(j.at) < resultLifetime
	})
}

// stepSucceeded reports whether the Job of a step has ever succeeded for a version.
func (m *Model) stepSucceeded(step v2alpha1.UpgradeStep, version string) bool {
	return slices.ContainsFunc(m.facts.successes, func(j job) bool { return j.step == step && j.version == version })
}

// reportsPostponedValues reports whether the status says that the values of the spec wait.
func (m *Model) reportsPostponedValues() bool {
	return strings.Contains(m.message, "values are postponed")
}

// checkBeginning checks that a hop may begin. It is called before the step that cannot be undone.
func (m *Model) checkBeginning(hop v2alpha1.UpgradeStatus, path []string) {
	m.facts.valuesForTarget = false
	if slices.ContainsFunc(m.jobs, func(j job) bool { return j.migrating() && j.pod == Hang }) {
		m.violate("%s begins under running migrations", hop.Version)
	}

	if m.core.Status.RanVersion() != m.core.Status.Version {
		m.checkReplacement(hop.Version)
		return
	}

	m.checkGates(hop.Version, path)
}

// checkGates checks health, approval, window, preflight and backup before a hop to a version begins.
func (m *Model) checkGates(to string, path []string) {
	spec := m.core.Spec.Upgrade
	patch := minorOf(to) == minorOf(m.core.Status.Version)
	approved := m.core.Annotations[v2alpha1.AnnotationApproveUpgrade] == to
	unwell := slices.ContainsFunc(m.workloads, func(w workload) bool { return !w.healthy() }) ||
		slices.ContainsFunc(m.jobs, func(j job) bool { return j.ordinary() && j.state != readiness.Complete })
	inWindow := m.now.Hour() >= 1 && m.now.Hour() < 9
	upgradeNow := slices.Contains(path, m.core.Annotations[v2alpha1.AnnotationUpgradeNow])
	isPreflight := func(j job) bool {
		return j.step == v2alpha1.UpgradePreflight && j.version == to && j.spec == m.spec && j.values == m.values
	}

	isBackup := func(j job) bool { return j.step == v2alpha1.UpgradeBackup && majorOf(j.version) == majorOf(to) }

	switch {
	case m.workloadGone() && !m.ignoresHealth(to, v2alpha1.UpgradePreflight):
		m.violate("%s begins without a workload", to)
	case unwell && !patch && !m.ignoresHealth(to, v2alpha1.UpgradePreflight):
		m.violate("%s begins on an instance that is unwell", to)
	case spec.RequireApproval && !approved:
		m.violate("%s begins without approval", to)
	case m.history.ExternalGitaly && !patch && !approved && !spec.ExternalGitalyKeptAhead:
		m.violate("%s leaves the external Gitaly behind", to)
	case spec.Window != nil && !inWindow && !upgradeNow:
		m.violate("%s begins outside the window", to)
	case !spec.SkipPreflight && !m.succeededRecently(isPreflight):
		m.violate("%s begins without a preflight of this spec", to)
	case spec.Backup != nil && spec.Backup.Enabled && !m.succeededRecently(isBackup):
		m.violate("%s begins without a recent backup that outlasts it", to)
	}
}

// checkReplacement is called before a version takes the place of a hop that has begun, which passes no gate.
func (m *Model) checkReplacement(to string) {
	begun := m.core.Status.RanVersion()
	failed := slices.ContainsFunc(m.jobs, func(j job) bool {
		return j.version == begun && !j.step.Prepares() && j.state == readiness.Failed && j.pod != Evict
	})
	if minorOf(to) != minorOf(begun) {
		m.violate("%s begins although %s is not complete", to, begun)
	}
	if !failed && m.core.Annotations[v2alpha1.AnnotationReplaceHop] != to {
		m.violate("%s skips the gates although no migration of %s has failed", to, begun)
	}
}

// checkMigration checks, before the Job of a step is created, that the steps before it are done.
func (m *Model) checkMigration(hop v2alpha1.UpgradeStatus) {
	runs := func(app string) bool {
		w := m.workload(app)
		return w.wanted.version == hop.Version && w.rolled() || m.ignoresHealth(hop.Version, hop.Step)
	}

	prepared := m.stepSucceeded(v2alpha1.UpgradePreMigrations, hop.Version)
	failedBefore := slices.ContainsFunc(m.facts.failures, func(j job) bool {
		return j.step == hop.Step && j.version == hop.Version && j.spec == m.spec
	})

	switch {
	case slices.ContainsFunc(m.jobs, job.migrating):
		m.violate("%s starts beside another Job on the database", hop.Step)
	case hop.Step != v2alpha1.UpgradeBatchedMigrations && !runs("gitaly"):
		m.violate("%s starts before Gitaly is rolled out", hop.Step)
	case hop.Step == v2alpha1.UpgradeMigrations && (!runs("webservice") || !prepared):
		m.violate("all migrations start before the new pods run")
	case failedBefore:
		m.violate("the failed Job of %s runs again although nobody asked for that", hop.Step)
	}
}

// checkDeletion checks that the operator deletes no migration or backup that is at work.
func (m *Model) checkDeletion(name string) {
	j := m.jobs[slices.IndexFunc(m.jobs, func(j job) bool { return j.name == name })]
	backup := m.core.Spec.Upgrade.Backup
	neededMigration := j.migrating() && j.step != v2alpha1.UpgradeBatchedMigrations
	neededBackup := j.step == v2alpha1.UpgradeBackup && backup != nil && backup.Enabled

	if (neededMigration || neededBackup) && j.state == readiness.Running && j.pod == Hang {
		m.violate("Job %s is deleted while it is at work", name)
	}
}

// checkCompletion checks that a hop counts as complete only once it is migrated and rolled out.
func (m *Model) checkCompletion(hop v2alpha1.UpgradeStatus) {
	workloadPending := slices.ContainsFunc(m.workloads, func(w workload) bool {
		return w.wanted.version != hop.Version || !w.rolled()
	})
	jobPending := slices.ContainsFunc(m.jobs, func(j job) bool {
		return j.state != readiness.Complete && containsJob(m.appliedJobs, j.name)
	})

	if (workloadPending || jobPending) && !m.ignoresHealth(hop.Version, hop.Step) {
		m.violate("%s is complete although a workload or a Job is not", hop.Version)
	}
	if !m.stepSucceeded(v2alpha1.UpgradeMigrations, hop.Version) {
		m.violate("%s is complete without its migrations", hop.Version)
	}
}

// checkRepaired checks, after a complete reconcile, that what was deleted is back or its outage is reported.
func (m *Model) checkRepaired() {
	makesRoom := m.workload("gitaly").wanted.size != m.size
	repairable := m.copyKept && (!m.service || len(m.unacceptedLosses()) == 0 && !makesRoom && !m.asksForCopy())
	if (!m.service || m.workloadGone()) && (repairable || !m.outage) {
		m.violate("an object stays deleted while the status says %s %s", m.reason, m.blocked)
	}

	// If the requested version is older, the restored database may be older too.
	mayBeOlder := m.reason == v2alpha1.ReasonDowngradeRefused || m.reason == v2alpha1.ReasonVersionUnresolved
	// Values that were held while the restored pods still ran stay held. The outage is reported then.
	heldBefore := m.refused() && m.outage && m.reportsPostponedValues()
	if m.awaitsStart() && m.blocked == "" && !mayBeOlder && !heldBefore {
		m.violate("the restored instance stays down while the status says %s", m.reason)
	}

	unexpectedApproval := m.reason == v2alpha1.ReasonWaitingForApproval && !m.core.Spec.Upgrade.RequireApproval
	if unexpectedApproval && !strings.Contains(m.message, "Gitaly") {
		m.violate("the status does not say why the hop needs approval")
	}

	for _, j := range m.jobs {
		hop := m.core.Status.Upgrade
		ofCurrentStep := hop != nil && j.version == hop.Version && j.step == hop.Step
		if j.pod == Evict && ofCurrentStep && strings.Contains(m.message, j.name) {
			m.violate("the evicted Job of %s is reported instead of being tried again", j.step)
		}
	}
}

// refused reports whether the status says that the version cannot be gone to.
func (m *Model) refused() bool {
	return m.reason == v2alpha1.ReasonPreflightRejected || m.reason == v2alpha1.ReasonDowngradeRefused ||
		m.reason == v2alpha1.ReasonVersionUnresolved
}

// versionAndValuesAreNew reports whether an edit of version and values has changed both, also against what the
// operator saw last, before any hop has begun.
func (m *Model) versionAndValuesAreNew(values int) bool {
	status, target := &m.core.Status, m.target()
	newValues := values != m.values && strconv.Itoa(values) != status.WrittenValuesDigest
	seen := target == status.Version || target == status.TargetVersion || target == status.RejectedVersion
	if m.unreleased() != nil {
		seen = m.reason == v2alpha1.ReasonVersionUnresolved
	}

	known := status.EffectiveValuesDigest != "" && !m.facts.unapplied // After a restore, nothing says which values ran.
	return newValues && status.RanVersion() == status.Version && !seen && known
}

// checkValuesFit checks that the running chart does not get values that were written for another version.
func (m *Model) checkValuesFit() {
	changes := m.workload("webservice").wanted.values != m.values
	asksOther := m.target() != m.core.Status.Version || m.unreleased() != nil
	if changes && m.facts.valuesForTarget && asksOther && !m.awaitsStart() {
		m.violate("the running chart gets values that came with version %s", m.target())
	}
	if m.valuesChanged() && m.comparison().Objection != "" && !m.awaitsStart() {
		m.violate("the running chart gets values whose effect the upgrade to %s would undo", m.target())
	}
}

// checkValuesApplied checks, after a complete reconcile, that the values are applied or the status says why not.
func (m *Model) checkValuesApplied() {
	hop := m.core.Status.Upgrade
	held := (hop != nil && hop.ValuesHeld || m.refused()) && m.reportsPostponedValues()
	if held && !m.facts.valuesEdited {
		m.violate("values wait although no person has changed them")
	}

	held = held || m.recovered && m.refused() // Its spec would be refused as a new one.
	jobRuns := m.reason == string(v2alpha1.UpgradePreflight) || m.reason == string(v2alpha1.UpgradeBackup)
	if held || jobRuns || m.blocked != "" || strings.Contains(m.message, "waits for running migrations") {
		return
	}
	if slices.ContainsFunc(m.workloads, func(w workload) bool { return w.wanted.values != m.values }) {
		m.violate("the values are not applied, and the status says only %s", m.reason)
	}
}

// checkApplicable checks, before the workloads get new values, that Gitaly can take them and the hook has run.
func (m *Model) checkApplicable() {
	if gitaly := m.workload("gitaly"); !gitaly.gone && gitaly.wanted.size != m.size {
		m.violate("Gitaly was re-created with a volume that the change cannot update")
	}

	isHookOfValues := func(j job) bool { return j.app == appHook && j.values == m.values }
	if m.history.Hook && !slices.ContainsFunc(m.facts.successes, isHookOfValues) {
		m.violate("pods get values that no hook has run for")
	}
}

// checkRestarted checks, after a complete reconcile, that no pod keeps an old password. Only lost keys, a running hook
// and a pause excuse one.
func (m *Model) checkRestarted(keysWereMissing bool) {
	hookRuns := slices.ContainsFunc(m.jobs, job.runningHook)
	if keysWereMissing || m.recovered || hookRuns && m.initializedReason() == v2alpha1.ReasonHooksRunning {
		return
	}

	for _, w := range m.workloads {
		if w.stale && w.wanted.phase != "paused" {
			m.violate("%s keeps its old password while the status says %s %s", w.app, m.reason, m.blocked)
		}
	}
}

// noteDeletedBackup remembers a failed backup that the reconcile is about to delete.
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
		p.violate("a backup starts before the values are applied")
	}
	if p.replacedBackup != nil && p.now.Sub(p.replacedBackup.at) < resultLifetime {
		p.violate("an edit that is postponed repeats the failed backup")
	}
}
