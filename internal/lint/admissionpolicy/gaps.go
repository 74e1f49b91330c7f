package admissionpolicy

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// gaps collects what policies were not evaluated for. It is safe for concurrent use.
type gaps struct {
	lock     sync.Mutex
	subjects map[gap]map[string]bool
}

type gap struct{ policy, reason string }

func (g *gaps) add(policy, reason, subject string) {
	g.lock.Lock()
	defer g.lock.Unlock()
	if g.subjects == nil {
		g.subjects = map[gap]map[string]bool{}
	}
	key := gap{policy, reason}
	if g.subjects[key] == nil {
		g.subjects[key] = map[string]bool{}
	}
	g.subjects[key][subject] = true
}

// notes returns a line for each policy and reason.
func (g *gaps) notes() []string {
	const named = 5
	out := make([]string, 0, len(g.subjects))
	for key, subjects := range g.subjects {
		out = append(out, fmt.Sprintf("ValidatingAdmissionPolicy %s is not checked for %s: %s",
			key.policy, finding.List(slices.Sorted(maps.Keys(subjects)), named), key.reason))
	}
	slices.Sort(out)
	return out
}
