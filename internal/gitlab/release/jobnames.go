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
	// maxJobNames is how many different sets of Jobs the same inputs may render within
	// jobNamesWindow. A name may follow the date, or a Secret that a hook generates.
	maxJobNames    = 3
	jobNamesWindow = time.Hour
)

// renderedJobs has the sets of Job names that one target has rendered lately, each with the time of its last render.
type renderedJobs struct {
	digest string
	names  map[string]time.Time
}

// checkJobNames refuses a target whose Jobs get new names in every render. Each reconcile would create them again.
func (m *Memory) checkJobNames(inst Instance, target Target, rendering Rendering) outcome.Outcome {
	var names []string
	for _, ref := range RefsOf(rendering.WithHooks()) {
		if apply.IsJob(ref) {
			names = append(names, ref.Name)
		}
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	seen := m.jobNames[inst.UID()]
	if seen.digest != target.digest {
		seen = renderedJobs{digest: target.digest, names: map[string]time.Time{}}
		m.jobNames[inst.UID()] = seen
	}
	if len(seen.names) <= maxJobNames { // A refusal lasts until the inputs change.
		maps.DeleteFunc(seen.names, func(_ string, at time.Time) bool { return inst.Now.Sub(at) > jobNamesWindow })
		seen.names[strings.Join(names, " ")] = inst.Now
	}
	if len(seen.names) <= maxJobNames {
		return outcome.Continue{}
	}

	return outcome.Refuse{
		Reason: v2alpha1.ReasonRenderFailed,
		Message: "every render gives the Jobs new names, " +
			"so the operator creates no more of them; remove the time or random text from their names, " +
			"as in global.job.nameSuffixOverride",
	}
}
