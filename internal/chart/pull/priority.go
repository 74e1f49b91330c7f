package pull

import (
	"maps"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// Why a chart is in the cache. It makes room only for one of the same or a higher priority.
const (
	priorityReviewed = iota
	priorityPrefetched
	priorityNeeded
	priorityRunning
)

// priorityLife is how long a priority lasts after it was last asked for. A refused resource is
// reconciled every ten minutes.
const priorityLife = 15 * time.Minute

// priorities ranks the versions for the cache. It has a lock of its own, because the cache asks
// while it holds its lock.
type priorities struct {
	now func() time.Time

	mu sync.Mutex
	// running is nil until the instances were listed.
	running map[string]bool
	asked   map[claim]time.Time
}

// claim is a priority that a version was given.
type claim struct {
	key      string
	priority int
}

// note gives a version a priority for priorityLife.
func (p *priorities) note(version string, priority int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.now()
	maps.DeleteFunc(p.asked, func(_ claim, at time.Time) bool { return now.Sub(at) >= priorityLife })
	p.asked[claim{chart.VersionKey(version), priority}] = now
}

// of returns the highest priority that a version has.
func (p *priorities) of(version string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	key := chart.VersionKey(version)
	if p.running[key] {
		return priorityRunning
	}
	for _, priority := range []int{priorityNeeded, priorityPrefetched} {
		if at, ok := p.asked[claim{key, priority}]; ok && p.now().Sub(at) < priorityLife {
			return priority
		}
	}
	return priorityReviewed
}

// runningKnown reports whether SetRunning was called.
func (p *priorities) runningKnown() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.running != nil
}

// SetRunning names the versions that instances run. Their charts make room in the cache only for one another.
func (s *Shelf) SetRunning(versions []string) {
	running := map[string]bool{}
	for _, version := range versions {
		running[chart.VersionKey(version)] = true
	}
	s.priorities.mu.Lock()
	defer s.priorities.mu.Unlock()
	s.priorities.running = running
}
