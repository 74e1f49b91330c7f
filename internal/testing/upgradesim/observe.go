package upgradesim

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// observe returns what the operator would read from the cluster to decide on the next action of an upgrade.
func (p *pass) observe(stepApplied bool) decision.Observation {
	observation := decision.Observation{
		Core:             p.core,
		Path:             p.path,
		Request:          decision.RequestOf(p.core.Spec.Version, p.core.Spec.Version.Version),
		Now:              p.now,
		StepApplied:      stepApplied,
		LastBackup:       p.hops.LastBackup(p.path[0]),
		ValuesChanged:    p.valuesChanged(),
		Comparison:       p.comparison(),
		WorkloadsMissing: p.workloadGone(),
		ExternalGitaly:   p.history.ExternalGitaly,
		NoWebservice:     p.workload("webservice").gone,
		LastFailure:      p.failure,
		Unhealthy:        slices.Concat(p.incompleteJobs(stepApplied), p.missingJobs(), p.unhealthyWorkloads()),
	}

	step := decision.Hop(&p.core.Status, p.path, p.now).Step
	for _, j := range p.jobs {
		if j.app == appMigrations || j.step != "" {
			observation.Jobs = append(observation.Jobs, p.observeJob(j, step, stepApplied))
		}
	}
	return observation
}

// incompleteJobs returns the chart's Jobs that run or have failed. Once a step is applied, only its own Jobs count.
func (p *pass) incompleteJobs(stepApplied bool) []decision.Component {
	var components []decision.Component
	for _, j := range p.jobs {
		superseded := stepApplied && !containsJob(p.appliedJobs, j.name)
		if !j.ordinary() || j.state == readiness.Complete || superseded {
			continue
		}

		finding := readiness.Finding{Name: "Job " + j.name, Message: j.message(), Stuck: j.pod == NoImage}
		component := decision.Component{IsJob: true, Finding: finding}
		if j.state == readiness.Failed {
			component.FailedJob = j.name
			component.Stuck = true
			component.Down = true
		}
		components = append(components, component)
	}
	return components
}

// missingJobs returns the Jobs that the operator knows it has applied, and that no longer exist.
func (p *pass) missingJobs() []decision.Component {
	var components []decision.Component
	for _, j := range p.appliedJobs {
		if p.copyKept && !p.hasJob(j.name) {
			finding := readiness.Finding{Name: "Job " + j.name, Message: "Job " + j.name + " does not exist"}
			components = append(components, decision.Component{IsJob: true, Finding: finding})
		}
	}
	return components
}

// unhealthyWorkloads returns the workloads that do not exist or are not rolled out.
func (p *pass) unhealthyWorkloads() []decision.Component {
	var components []decision.Component
	for _, w := range p.workloads {
		name := "Deployment instance-" + w.app
		switch {
		case w.gone:
			finding := readiness.Finding{Name: name, Message: name + " does not exist", Down: true}
			components = append(components, decision.Component{Finding: finding})
		case !w.healthy():
			stuck := w.broken || Breaks(w.wanted.values, w.app)
			finding := readiness.Finding{Name: name, Message: name + " is not rolled out", Down: w.down, Stuck: stuck}
			components = append(components, decision.Component{App: w.app, Finding: finding})
		}
	}
	return components
}

// observeJob returns a Job as the operator sees it during a step.
func (p *pass) observeJob(j job, step v2alpha1.UpgradeStep, stepApplied bool) decision.Job {
	out := decision.Job{
		Name:     j.name,
		Step:     j.step,
		Version:  j.version,
		State:    j.state,
		At:       j.at,
		Message:  j.message(),
		Outdated: j.spec != p.spec || j.step == v2alpha1.UpgradePreflight && j.values != p.values,
		Evicted:  j.pod == Evict,
		Batched:  j.step == v2alpha1.UpgradeBatchedMigrations,
	}
	if j.state == readiness.Running {
		out.Working = j.pod == Hang
		out.NeverStarted = j.pod == NoImage || j.pod == "" && p.history.Replayable
		out.OtherPod = stepApplied && (j.step != step || j.version != p.path[0] || j.values != p.values)
		if j.pod == NoImage {
			out.Obstacle = "container migrations: ImagePullBackOff"
			out.ContainerStuck = true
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

// comparison stands for the renders with which the operator compares changed values on both charts.
func (m *Model) comparison() decision.Comparison {
	awaitsNewerChart := decision.Cancelable(&m.core.Status) && m.target() != m.core.Status.Version
	hasConfirmedCopy := m.copyKept && m.core.Status.EffectiveValuesDigest != ""
	switch {
	case !awaitsNewerChart || !hasConfirmedCopy:
		return decision.Comparison{}
	case m.tidied:
		return decision.Comparison{Made: true, Objection: "the running chart would create a server"}
	default:
		return decision.Comparison{Made: true}
	}
}

// message is what the status says of a Job that is not complete.
func (j job) message() string {
	if j.state == readiness.Failed {
		return "Job " + j.name + " failed"
	}
	return "Job " + j.name + " is not complete"
}
