package pull

import (
	"maps"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// The priorities of cached charts, lowest first. A chart is evicted only for a chart of the same or a higher priority.
const (
	// priorityReviewed is the default, as for a chart that only an admission review has asked for.
	priorityReviewed = iota
	// priorityPrefetched is for a chart that is kept ready before any request.
	priorityPrefetched
	// priorityNeeded is for a chart that a reconcile has asked for.
	priorityNeeded
	// priorityRunning is for a chart that a GitLab instance runs.
	priorityRunning
)

// priorityTTL is how long a version keeps a priority after the last request for it.
// It must exceed the ten minutes after which a refused resource is reconciled again.
const priorityTTL = 15 * time.Minute

// priorities tracks how important each chart version is, so that a full cache evicts the least important chart.
// It has its own lock, because the cache calls it while holding the cache's lock.
type priorities struct {
	now func() time.Time

	mu sync.Mutex
	// running is the set of versions that instances run, by chart.VersionKey. It is nil until SetRunning is called.
	running map[string]bool
	// asked holds the time at which each claim was last made.
	asked map[claim]time.Time
}

// claim is a request to keep a version in the cache with some priority.
type claim struct {
	versionKey string
	priority   int
}

// SetRunning tells the chart store which versions the GitLab instances run.
// The chart of such a version is evicted only for the chart of another running version.
func (s *Shelf) SetRunning(versions []string) {
	running := map[string]bool{}
	for _, version := range versions {
		running[chart.VersionKey(version)] = true
	}

	s.priorities.mu.Lock()
	defer s.priorities.mu.Unlock()
	s.priorities.running = running
}

// note gives a version a priority for the next priorityTTL, and drops the claims that have expired.
func (p *priorities) note(version string, priority int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	now := p.now()
	maps.DeleteFunc(p.asked, func(_ claim, claimedAt time.Time) bool {
		return now.Sub(claimedAt) >= priorityTTL
	})
	p.asked[claim{versionKey: chart.VersionKey(version), priority: priority}] = now
}

// of returns the highest priority that a version currently has.
func (p *priorities) of(version string) int {
	p.mu.Lock()
	defer p.mu.Unlock()

	versionKey := chart.VersionKey(version)
	if p.running[versionKey] {
		return priorityRunning
	}

	for _, priority := range []int{priorityNeeded, priorityPrefetched} {
		claimedAt, found := p.asked[claim{versionKey: versionKey, priority: priority}]
		if found && p.now().Sub(claimedAt) < priorityTTL {
			return priority
		}
	}

	return priorityReviewed
}

// knowsRunningVersions reports whether SetRunning has been called.
func (p *priorities) knowsRunningVersions() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.running != nil
}
