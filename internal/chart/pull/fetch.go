package pull

import (
	"context"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

const (
	// quotaWindow is the time in which reviews may start maxReviewPulls, those of one namespace maxNamespacePulls.
	quotaWindow       = 10 * time.Minute
	maxReviewPulls    = 24
	maxNamespacePulls = 8
	// maxPrefetched is how many versions are kept ahead of any request, and how many of their pulls
	// start in a quotaWindow.
	maxPrefetched = 8
	// reviewPause is how long after a failure a review may start the pull again.
	reviewPause = 30 * time.Second
)

// optionalPull is a pull that counts against a quota.
type optionalPull struct {
	// namespace is that of the review, unless the pull is a prefetch.
	namespace string
	prefetch  bool
	at        time.Time
}

// Fetch pulls versions for a review, and waits until they are on disk, or cannot be had, or ctx ends; a pull goes on after that.
// It reads an old index again if a version is not listed, or none is named. It reports whether a pull or a read has ended.
//
// Anyone can send a review, so these pulls have a quota, and evict no chart that an instance runs or needs.
func (s *Shelf) Fetch(ctx context.Context, namespace string, versions []string) bool {
	if s.options.Repository == nil || s.CheckKeyring() != nil {
		return false
	}

	changed := false
	tried := map[string]bool{}
	for {
		progress := s.startFetch(namespace, versions, tried)
		if progress == nil {
			return changed
		}
		select {
		case <-progress:
			changed = true
		case <-ctx.Done():
			return changed
		}
	}
}

// startFetch starts what a review needs and has not tried yet. It returns what to wait for, or nil
// if nothing is under way.
func (s *Shelf) startFetch(namespace string, versions []string, tried map[string]bool) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.options.Now()
	waits := false
	unlisted := len(versions) == 0
	for _, version := range versions {
		key := chart.VersionKey(version)
		if key == "" || s.onDisk(key) {
			continue
		}
		if !s.lists(key) {
			unlisted = true
			continue
		}
		if !tried[key] {
			tried[key] = true
			s.startOptional(key, optionalPull{namespace: namespace, at: now})
		}
		if a := s.pulls[key]; a != nil && a.waits {
			waits = true
		}
	}

	// A repository that did not answer last time is not waited for.
	if unlisted && s.indexErr == nil && now.Sub(s.indexTried) >= indexPause {
		s.askForIndex()
		waits = true
	}
	if !waits {
		return nil
	}

	return s.progress
}

// Prefetch keeps the charts of the first maxPrefetched versions that are not bundled. It starts one
// pull at most, and none beside another optional one, so that a review finds a free worker. Call it
// again when Options.Changed is called.
func (s *Shelf) Prefetch(versions []string) {
	if s.options.Repository == nil || s.CheckKeyring() != nil {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	versions = slices.DeleteFunc(slices.Clone(versions), s.bundles)
	for _, version := range versions[:min(len(versions), maxPrefetched)] {
		key := chart.VersionKey(version)
		if name, held := s.cached(key); held != nil {
			s.use(name, priorityPrefetched)
		} else if s.lists(key) && !s.pullsOptional() && s.hasRoomBelow(priorityPrefetched) {
			s.priorities.note(key, priorityPrefetched)
			s.startOptional(key, optionalPull{prefetch: true, at: s.options.Now()})
		}
	}
}

// startOptional queues the pull of a listed version, unless it is under way, failed a moment ago or exceeds the quota.
func (s *Shelf) startOptional(key string, pull optionalPull) {
	a := s.pulls[key]
	if a == nil {
		a = &attempt{optional: true}
	}

	next := a.next
	if !pull.prefetch {
		next = next.Add(reviewPause - pullPause)
	}

	// Until the instances are listed, any chart in the cache may be one that runs.
	mayEvictRunning := func() bool { return !s.priorities.runningKnown() && !s.hasRoomBelow(priorityReviewed) }
	if a.waits || pull.at.Before(next) || !s.withinQuota(pull) || mayEvictRunning() {
		return
	}

	select {
	case s.optional <- key:
		a.waits = true
		s.pulls[key] = a
		s.started = append(s.started, pull)
	default:
	}
}

func (s *Shelf) withinQuota(pull optionalPull) bool {
	s.started = slices.DeleteFunc(s.started, func(p optionalPull) bool { return pull.at.Sub(p.at) >= quotaWindow })
	all := 0
	own := 0
	for _, earlier := range s.started {
		if earlier.prefetch != pull.prefetch {
			continue
		}
		all++
		if earlier.namespace == pull.namespace {
			own++
		}
	}

	if pull.prefetch {
		return all < maxPrefetched
	}

	return all < maxReviewPulls && own < maxNamespacePulls
}

// hasRoomBelow reports whether one more chart fits, beside those under way, without evicting any of
// this priority or a higher one.
func (s *Shelf) hasRoomBelow(priority int) bool {
	taken := 0
	for version := range s.cache.Charts() {
		if s.priorities.of(version) >= priority {
			taken++
		}
	}
	for _, a := range s.pulls {
		if a.waits {
			taken++
		}
	}
	return taken < maxCached
}

func (s *Shelf) pullsOptional() bool {
	for _, a := range s.pulls {
		if a.waits && a.optional {
			return true
		}
	}
	return false
}

func (s *Shelf) lists(version string) bool {
	if s.index == nil {
		return false
	}
	_, listed := s.index.Find(version)
	return listed
}

func (s *Shelf) bundles(version string) bool {
	_, err := s.bundled.Open(chart.Ref{Name: PulledChart, Version: version})
	return err == nil
}

func (s *Shelf) onDisk(key string) bool {
	_, held := s.cached(key)
	return held != nil || s.bundles(key)
}

// announceProgress wakes every Fetch. The caller holds the lock.
func (s *Shelf) announceProgress() {
	close(s.progress)
	s.progress = make(chan struct{})
}
