package upgradesim

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// Model is an instance, its cluster and its operator.
type Model struct {
	history History
	core    *v2alpha1.GitLabCore
	// spec is the digest of the spec, and values the number of its values.
	spec   string
	values int
	now    time.Time

	workloads []workload
	jobs      []job
	service   bool
	// appliedJobs are those among what was applied last, and copyKept says that the operator has a copy of that.
	appliedJobs []job
	copyKept    bool

	// reason and message are what the status says of the upgrade.
	reason, message string
	outage          bool
	// writes counts the changes of the operator, and dieAt is the count at which it is killed, negative for never.
	writes, dieAt int
	facts         facts
	// Violation is the first law that was broken, empty for none.
	Violation string
}

type workload struct {
	app string
	// version, values and phase are its specification.
	version, phase string
	values         int
	// rolled says that its pods have that specification, down that none is available, and broken that this lasts.
	rolled, down, broken bool
}

func (w workload) healthy() bool { return !w.down && (w.rolled || w.phase == "paused") }

type job struct {
	name, version, spec string
	step                v2alpha1.UpgradeStep
	values              int
	registry            bool
	state               readiness.State
	at                  time.Time
	// pod is Hang, NoImage or Evict, and empty while it has none. Mended lets Progress complete it all the same.
	pod    Kind
	mended bool
}

func (j job) migrating() bool {
	return j.state == readiness.Running && !j.registry && !j.step.Prepares()
}

// New returns an instance that runs the first chart of a history.
func New(h History) *Model {
	m := &Model{history: h, now: Start(), dieAt: -1, core: &v2alpha1.GitLabCore{
		ObjectMeta: metav1.ObjectMeta{Namespace: "gitlab", Name: "instance"},
		Spec: v2alpha1.GitLabCoreSpec{
			Version: v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: h.Charts[0]}, Upgrade: &v2alpha1.Upgrade{},
			Chart: &v2alpha1.Chart{Values: Values(0)},
		},
	}}
	for _, app := range Apps() {
		m.workloads = append(m.workloads, workload{app: app})
	}
	m.spec, m.core.Status.LastAttemptedVersion, m.core.Status.Version = upgrade.SpecDigest(m.core.Spec), h.Charts[0], h.Charts[0]
	m.reconcile()
	m.progress()
	return m
}

func (m *Model) clone() *Model {
	out := *m
	out.core, out.workloads, out.jobs = m.core.DeepCopy(), slices.Clone(m.workloads), slices.Clone(m.jobs)
	out.facts = m.facts.clone()
	return &out
}

// Do lets an event happen.
func (m *Model) Do(e Event) {
	if e.Edit(m.core) {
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
		m.dieAt = m.writes + e.N
		m.reconcile()
		m.dieAt = -1
	}
}

func (m *Model) edited(e Event) {
	if e.Kind == Annotate {
		return
	}
	if e.Kind == SetValues || e.Kind == AskWithValues {
		m.values = e.N
	}
	m.core.Generation++
	m.spec = upgrade.SpecDigest(m.core.Spec)
	if e.Text != "suspend" {
		m.facts.mayRetry()
	}
}

func (m *Model) workload(app string) *workload {
	return &m.workloads[slices.IndexFunc(m.workloads, func(w workload) bool { return w.app == app })]
}

func (m *Model) progress() {
	for i, w := range m.workloads {
		if !w.broken {
			m.workloads[i].rolled, m.workloads[i].down = true, false
		}
	}
	for i, j := range m.jobs {
		switch {
		case j.state != readiness.Running || j.pod != "" && !j.mended:
		case j.step == v2alpha1.UpgradeBackup && m.workload("gitaly").down:
			m.jobs[i].state, m.jobs[i].at = readiness.Failed, m.now
		default:
			m.jobs[i].state, m.jobs[i].at = readiness.Complete, m.now
			m.facts.succeeded(m.jobs[i])
		}
	}
}

func (m *Model) hitJobs(fault Kind) {
	for i, j := range m.jobs {
		if j.state != readiness.Running || j.pod != "" {
			continue
		}
		if fault != Fail {
			m.jobs[i].pod = fault
		}
		if fault == Fail || fault == Evict {
			m.jobs[i].state, m.jobs[i].at = readiness.Failed, m.now
		}
		if fault == Fail {
			m.facts.failed(j)
		}
	}
}

// mend removes the cause of each workload and Job whose name is chosen.
func (m *Model) mend(chosen func(name string) bool) {
	for i, w := range m.workloads {
		m.workloads[i].broken = w.broken && !chosen("instance-"+w.app)
	}
	for i, j := range m.jobs {
		m.jobs[i].mended = j.mended || j.pod != "" && chosen(j.name)
	}
}

func (m *Model) deleteByHand(chosen func(job) bool) {
	m.jobs = slices.DeleteFunc(m.jobs, chosen)
	m.facts.mayRetry()
}

// settle reconciles until a reconcile changes nothing.
func (m *Model) settle() {
	for range 30 {
		before := m.writes
		if m.reconcile(); m.writes == before {
			return
		}
	}
	m.violate("the operator does not come to rest")
}

func (m *Model) violate(format string, args ...any) {
	if m.Violation == "" {
		m.Violation = fmt.Sprintf(format, args...)
	}
}

// State returns what a cluster would show.
func (m *Model) State() State {
	status := m.core.Status
	s := State{Version: status.Version, Floor: status.RanVersion(), Service: m.service, Outage: m.outage && !m.core.Spec.Suspend}
	if u := status.Upgrade; u != nil {
		if s.Hop, s.Step, s.ValuesHeld = u.Version, u.Step, u.ValuesHeld; !m.core.Spec.Suspend {
			s.Reason = m.reason
		}
	}
	for _, j := range m.jobs {
		if j.step != "" {
			s.Jobs = append(s.Jobs, JobState(j.version, j.step, j.state))
		}
	}
	slices.Sort(s.Jobs)
	return s
}

// JobState is an entry of State.Jobs.
func JobState(version string, step v2alpha1.UpgradeStep, state readiness.State) string {
	return version + " " + string(step) + " " + []string{"running", "complete", "failed"}[state]
}
