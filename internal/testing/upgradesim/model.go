package upgradesim

import (
	"fmt"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// Model is an instance, its cluster and its operator.
type Model struct {
	history  History
	core     *v2alpha1.GitLabCore
	spec     string // The digest of the spec.
	values   int    // The number that stands for the spec's values.
	tidied   bool   // An upgrade would undo the effect of those values.
	defaults int    // How often the operator's own values have changed.
	size     int    // How often Gitaly's volume has grown.

	// move is the Rails Secret that the spec names, until the pods use it.
	move keyMove
	now  time.Time
	// released are the charts that are available.
	released []string

	workloads []workload
	jobs      []job
	service   bool

	lost       []string // The Secrets whose keys are gone.
	replaced   []string // The lost Secrets that exist with other keys.
	recorded   []string // The Secrets that the version record lists.
	recordLost bool     // The version record is gone.

	// rejects says that the cluster refuses the objects of later charts.
	rejects bool
	// recovered says that the version in the status comes from the record, and is not stored yet.
	recovered bool
	// appliedJobs are those among what was applied last, and copyKept says that the operator has a copy of that.
	appliedJobs []job
	copyKept    bool

	// reason and message are what the status says of the upgrade.
	reason, message string
	// blocked is what it says of the hook or the Secret that the last reconcile stopped at.
	blocked string
	outage  bool
	pause   hookPause
	// failure is what the operator remembers of a failed preflight or backup.
	failure *decision.Failure
	// writes counts the changes that the operator has made.
	writes int
	// dieAt is the count of writes at which the operator is killed, negative for never.
	dieAt int
	facts facts
	// Violation is the first law that was broken, empty for none.
	Violation string
}

// revision is the specification of a workload.
type revision struct {
	version, phase string
	values, size   int
}

type workload struct {
	app    string
	wanted revision // Its specification.
	runs   revision // The specification of its pods.
	down   bool     // No pod is available.
	broken bool     // It stays down until it is fixed.
	// gone says that it does not exist. It is down then, and keeps the specification that was applied last.
	gone bool
	// stale says that its pods have an old password.
	stale bool
}

// rolled reports whether the pods are up, and have the wanted specification.
func (w workload) rolled() bool { return !w.down && w.runs == w.wanted }

// healthy reports whether the workload is rolled out, or is up while its rollout is paused.
func (w workload) healthy() bool { return w.rolled() || !w.down && w.wanted.phase == "paused" }

// The labels app of the pods of Jobs.
const (
	appMigrations = "migrations"
	appRegistry   = "registry-migrations"
	appHook       = "hook"
)

// The Secrets that stored data depends on.
const (
	railsSecret = "instance-rails-secret"
	hostKeys    = "instance-host-keys"
)

// job is a Job of the chart, of a step of an upgrade, or of the hook.
type job struct {
	name, app string
	// version, step and spec are what a Job of an upgrade was created for. The spec of a hook is the token of its run.
	version, spec string
	step          v2alpha1.UpgradeStep
	values        int
	state         readiness.State
	at            time.Time
	// pod is Hang, NoImage or Evict, and empty while it has not started. Mended lets Progress complete it all the same.
	pod    Kind
	mended bool
}

// migrating reports whether the Job may be changing the database.
func (j job) migrating() bool {
	return j.state == readiness.Running && j.app == appMigrations && !j.step.Prepares()
}

// ordinary reports whether it is one of the objects of the chart.
func (j job) ordinary() bool { return j.step == "" && j.app != appHook }

// New returns an instance that runs the first chart of a history.
func New(h History) *Model {
	core := &v2alpha1.GitLabCore{Namespace: "gitlab", Name: "instance", Generation: 1}
	m := &Model{history: h, released: h.Released, now: Start(), dieAt: -1, core: core}
	h.Install(m.core)
	m.core.Spec.OnSecretChange = v2alpha1.SecretChangeRestart
	m.recorded = []string{railsSecret, hostKeys}
	for _, app := range Apps() {
		m.workloads = append(m.workloads, workload{app: app})
	}

	m.spec = upgrade.SpecDigest(m.core.Spec)
	m.core.Status.LastAttemptedVersion = h.Charts[0]
	m.core.Status.Version = h.Charts[0]
	for range 2 { // The hook comes first.
		m.reconcile()
		m.progress()
	}
	return m
}

func (m *Model) clone() *Model {
	out := *m
	out.core = m.core.DeepCopy()
	out.workloads = slices.Clone(m.workloads)
	out.jobs = slices.Clone(m.jobs)
	out.lost = slices.Clone(m.lost)
	out.replaced = slices.Clone(m.replaced)
	out.recorded = slices.Clone(m.recorded)
	out.facts = m.facts.clone()
	return &out
}

// Do lets an event happen.
func (m *Model) Do(e Event) {
	m.released = e.Released(m.released)
	if m.history.Edit(m.core, e) {
		m.edited(e)
		return
	}

	switch e.Kind {
	case DeleteFailed:
		m.deleteByHand(func(j job) bool { return j.state == readiness.Failed })
	case DeleteService:
		m.service = false
	case LoseAppliedSet:
		m.copyKept = false
		m.restart()
	case LoseSecret:
		m.loseSecret(e.Text, e.N > 0)
	case LoseRecord:
		if !m.recovered { // Without status and record the namespace is a new installation.
			m.recordLost, m.recorded = true, nil
		}
	case DeleteWorkload:
		m.workload(e.Text).delete()
	case Restore:
		m.restore(e.N > 0)
	case Reject:
		m.rejects = true
	case SetValuesFrom, TidyValues, NewDefault, ChangePassword, EnlargeVolume, MoveKeys:
		m.doProcedure(e)
	case Release:
		m.facts.valuesForTarget = false
	case Progress:
		m.progress()
	case Break:
		w := m.workload(e.Text)
		w.broken, w.down = true, true
	case Mend:
		m.mend(func(string) bool { return true })
	case Fail, Hang, NoImage, Evict:
		m.hitJobs(e.Kind)
	case Wait:
		m.now = m.now.Add(time.Duration(e.N) * time.Minute)
	case Reconcile:
		m.reconcile()
	case Settle:
		m.settle()
	case Kill:
		m.restart()
		m.dieAt = m.writes + e.N
		m.reconcile()
		m.restart()
	}
}

// edited updates the generation and the facts after an event has changed the resource.
func (m *Model) edited(e Event) {
	if e.Kind == Annotate {
		return
	}
	if e.Kind != Toggle {
		m.facts.valuesForTarget = e.Kind == AskWithValues && m.versionAndValuesAreNew(e.N)
	}
	if e.Kind == SetValues || e.Kind == AskWithValues {
		m.values, m.tidied, m.facts.valuesEdited = e.N, false, true
	}

	spec := upgrade.SpecDigest(m.core.Spec)
	if spec != m.spec {
		m.facts.mayRetry()
	}
	if spec != m.spec || e.Kind == Toggle {
		m.core.Generation++
	}

	m.spec = spec
}

func (m *Model) workload(app string) *workload {
	return &m.workloads[slices.IndexFunc(m.workloads, func(w workload) bool { return w.app == app })]
}

// progress rolls out the workloads and ends the Jobs, as far as nothing blocks them.
func (m *Model) progress() {
	for i, w := range m.workloads {
		switch {
		case w.broken, w.gone:
		case Breaks(w.wanted.values, w.app):
			m.workloads[i].down = w.app == "gitaly" // A Deployment keeps its old pod.
		case w.wanted.phase == "paused":
			m.workloads[i].down = false
		default:
			m.workloads[i].runs = w.wanted
			m.workloads[i].down = false
		}
	}

	for i, j := range m.jobs {
		switch {
		case j.state != readiness.Running || j.pod != "" && !j.mended, Breaks(j.values, j.app):
		case j.step == v2alpha1.UpgradeBackup && m.workload("gitaly").down:
			m.jobs[i].state = readiness.Failed
			m.jobs[i].at = m.now
		default:
			m.jobs[i].state = readiness.Complete
			m.jobs[i].at = m.now
			m.facts.succeeded(m.jobs[i])
			if j.app == appHook {
				m.generateKeys()
			}
		}
	}
}

// hitJobs applies a fault to each running Job whose pod has not started.
func (m *Model) hitJobs(fault Kind) {
	for i, j := range m.jobs {
		replaced := fault == Evict && j.step != "" && m.history.Replayable
		if j.state != readiness.Running || j.pod != "" || replaced {
			continue
		}
		if fault != Fail {
			m.jobs[i].pod = fault
		}
		if fault == Fail || fault == Evict {
			m.jobs[i].state = readiness.Failed
			m.jobs[i].at = m.now
		}
		if fault == Fail {
			m.facts.failed(j)
		}
	}
}

// mend removes the cause of each workload, Job and Secret whose name is chosen.
func (m *Model) mend(chosen func(name string) bool) {
	m.keysAreBack(chosen)
	m.rejects = m.rejects && !chosen(rejection)
	for i, w := range m.workloads {
		m.workloads[i].broken = w.broken && !chosen("instance-"+w.app)
	}

	for i, j := range m.jobs {
		m.jobs[i].mended = j.mended || j.pod != "" && chosen(j.name)
	}
}

// deleteByHand deletes Jobs as a person does, which asks for another try.
func (m *Model) deleteByHand(chosen func(job) bool) {
	m.jobs = slices.DeleteFunc(m.jobs, chosen)
	m.facts.mayRetry()
}

// settle reconciles until a reconcile changes nothing.
func (m *Model) settle() {
	for range 30 {
		before := m.writes
		m.reconcile()
		if m.writes == before {
			return
		}
	}

	m.violate("the operator does not come to rest")
}

// violate records a broken law, unless an earlier one is recorded.
func (m *Model) violate(format string, args ...any) {
	if m.Violation == "" {
		m.Violation = fmt.Sprintf(format, args...)
	}
}
