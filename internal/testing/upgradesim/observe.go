package upgradesim

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func (p *pass) observe(stepApplied bool) decision.Observation {
	o := decision.Observation{
		Core: p.core, Path: p.path, Now: p.now, StepApplied: stepApplied, LastBackup: p.hops.LastBackup(p.path[0]),
		ValuesChanged: p.valuesChanged(), WorkloadsMissing: p.workloadGone(), ExternalGitaly: p.history.ExternalGitaly,
		NoWebservice: p.workload("webservice").gone, LastFailure: p.failure,
	}
	step := decision.Hop(&p.core.Status, p.path, p.now).Step
	for _, j := range p.jobs {
		if j.app == appMigrations || j.step != "" {
			o.Jobs = append(o.Jobs, p.observeJob(j, step, stepApplied))
		}
		rendered := slices.ContainsFunc(p.appliedJobs, func(a job) bool { return a.name == j.name })
		if j.ordinary() && j.state != readiness.Complete && (rendered || !stepApplied) {
			c := decision.Component{IsJob: true, Finding: readiness.Finding{Name: "Job " + j.name, Message: j.message(), Stuck: j.pod == NoImage}}
			if j.state == readiness.Failed {
				c.FailedJob, c.Stuck, c.Down = j.name, true, true
			}
			o.Unhealthy = append(o.Unhealthy, c)
		}
	}
	for _, j := range p.appliedJobs {
		if p.copyKept && !p.hasJob(j.name) {
			o.Unhealthy = append(o.Unhealthy, decision.Component{
				IsJob: true, Finding: readiness.Finding{Name: "Job " + j.name, Message: "Job " + j.name + " does not exist"},
			})
		}
	}
	for _, w := range p.workloads {
		if name := "Deployment instance-" + w.app; w.gone {
			o.Unhealthy = append(o.Unhealthy, decision.Component{Finding: readiness.Finding{Name: name, Message: name + " does not exist", Down: true}})
		} else if !w.healthy() {
			stuck := w.broken || Breaks(w.wanted.values, w.app)
			finding := readiness.Finding{Name: name, Message: name + " is not rolled out", Down: w.down, Stuck: stuck}
			o.Unhealthy = append(o.Unhealthy, decision.Component{App: w.app, Finding: finding})
		}
	}
	return o
}

func (p *pass) observeJob(j job, step v2alpha1.UpgradeStep, stepApplied bool) decision.Job {
	out := decision.Job{
		Name: j.name, Step: j.step, Version: j.version, State: j.state, At: j.at, Message: j.message(),
		Outdated: j.spec != p.spec || j.step == v2alpha1.UpgradePreflight && j.values != p.values, Evicted: j.pod == Evict, Batched: j.step == v2alpha1.UpgradeBatchedMigrations,
	}
	if j.state == readiness.Running {
		out.Working, out.NeverStarted = j.pod == Hang, j.pod == NoImage || j.pod == "" && p.history.Replayable
		out.OtherPod = stepApplied && (j.step != step || j.version != p.path[0] || j.values != p.values)
		if j.pod == NoImage {
			out.Obstacle, out.ContainerStuck = "container migrations: ImagePullBackOff", true
		}
	}
	return out
}

// digests stand for those of the effective and of the written values.
func (m *Model) digests() (effective, written string) {
	written = strconv.Itoa(m.values)
	return fmt.Sprint(written, "/", m.defaults), written
}

func (m *Model) valuesChanged() bool {
	effective, written := m.digests()
	return decision.ValuesChanged(m.core, effective, written)
}

func (j job) message() string {
	if j.state == readiness.Failed {
		return "Job " + j.name + " failed"
	}
	return "Job " + j.name + " is not complete"
}
