package release

import (
	"maps"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

const (
	// maxJobNameSets is how many different sets of Job names the same inputs may render within
	// jobNamesWindow. A few are allowed, since a name may depend on the date or on a generated Secret.
	maxJobNameSets = 3
	// jobNamesWindow is how long a set of Job names counts after it was last rendered.
	jobNamesWindow = time.Hour
)

// renderedJobs tracks the Job names that a release has recently rendered from the same inputs.
type renderedJobs struct {
	// targetDigest identifies the inputs.
	targetDigest string
	// lastRendered maps each set of names, joined by spaces, to the time of its last render.
	lastRendered map[string]time.Time
}

// checkJobNames records the Job names of a render, and refuses the release if they keep changing.
//
// That happens, for example, if global.job.nameSuffixOverride is a template that prints the current
// time. Helm renders once per upgrade, but the operator would create new Jobs in every reconcile.
func (m *Memory) checkJobNames(inst Instance, target Target, rendering Rendering) outcome.Outcome {
	names := jobNamesOf(rendering)

	m.mu.Lock()
	defer m.mu.Unlock()

	history := m.jobNames[inst.UID()]
	if history.targetDigest != target.digest {
		history = renderedJobs{targetDigest: target.digest, lastRendered: map[string]time.Time{}}
		m.jobNames[inst.UID()] = history
	}

	history.record(names, inst.Now)
	if !history.exceedsLimit() {
		return outcome.Continue{}
	}

	return outcome.Refuse{
		Reason: v2alpha1.ReasonRenderFailed,
		Message: "every render gives the Jobs new names, " +
			"so the operator creates no more of them; remove the time or random text from their names, " +
			"as in global.job.nameSuffixOverride",
	}
}

// record adds a set of names and drops the expired sets. Once the limit is exceeded, nothing expires
// any more, so that the refusal lasts until the inputs change.
func (r renderedJobs) record(names []string, now time.Time) {
	if r.exceedsLimit() {
		return
	}

	maps.DeleteFunc(r.lastRendered, func(_ string, renderedAt time.Time) bool {
		return now.Sub(renderedAt) > jobNamesWindow
	})
	r.lastRendered[strings.Join(names, " ")] = now
}

func (r renderedJobs) exceedsLimit() bool {
	return len(r.lastRendered) > maxJobNameSets
}

// jobNamesOf returns the names of all rendered Jobs, including hooks.
func jobNamesOf(rendering Rendering) []string {
	var names []string
	for _, ref := range RefsOf(rendering.WithHooks()) {
		if apply.IsJob(ref) {
			names = append(names, ref.Name)
		}
	}
	return names
}
