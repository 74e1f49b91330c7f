package pull

import (
	"context"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

const (
	// quotaWindow is the period over which optional pulls are counted.
	quotaWindow = 10 * time.Minute
	// maxReviewPulls is how many pulls all admission reviews together may start in a quotaWindow.
	maxReviewPulls = 24
	// maxNamespacePulls is how many pulls the admission reviews of one namespace may start in a quotaWindow.
	maxNamespacePulls = 8
	// maxPrefetched is how many versions Prefetch keeps in the cache, and how many pulls it may start in a quotaWindow.
	maxPrefetched = 8
	// reviewPause is how long after a failed pull an admission review may try again.
	reviewPause = 30 * time.Second
)

// optionalPull is the download of a chart that no stored resource needs yet. It is started by an admission review or by
// Prefetch, and counts against a quota.
type optionalPull struct {
	// namespace is the namespace of the reviewed resource. It is empty for a prefetch.
	namespace   string
	isPrefetch  bool
	requestedAt time.Time
}

// Fetch pulls the chart versions that an admission review needs into the chart store. It waits until the pulls finish
// or ctx ends, in which case they continue in the background. It refreshes an old index if a version is not listed, or
// if versions is empty. The result is true if any pull or refresh ended during the wait.
//
// Anyone can send a review, so these pulls have a quota, and evict no chart that a GitLab instance runs or needs.
func (s *Shelf) Fetch(ctx context.Context, namespace string, versions []string) bool {
	if !s.canPull() {
		return false
	}

	madeProgress := false
	triedVersions := map[string]bool{}
	for {
		progress := s.startFetch(namespace, versions, triedVersions)
		if progress == nil {
			return madeProgress
		}

		select {
		case <-progress:
			madeProgress = true
		case <-ctx.Done():
			return madeProgress
		}
	}
}

// Prefetch keeps charts in the cache before they are requested. It takes the first maxPrefetched versions that are not
// bundled with the operator. It starts a pull only while no other optional pull is active, so that a review finds a
// free worker. To start the next pull, call it again when Options.Changed fires.
func (s *Shelf) Prefetch(versions []string) {
	if !s.canPull() {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	unbundled := slices.DeleteFunc(slices.Clone(versions), s.isBundled)
	for _, version := range unbundled[:min(len(unbundled), maxPrefetched)] {
		versionKey := chart.VersionKey(version)
		if cachedVersion, cachedChart := s.cached(versionKey); cachedChart != nil {
			s.use(cachedVersion, priorityPrefetched)
			continue
		}

		if s.isInIndex(versionKey) && !s.hasActiveOptionalPull() && s.hasRoomFor(priorityPrefetched) {
			s.priorities.note(versionKey, priorityPrefetched)
			s.queueOptionalPull(versionKey, optionalPull{isPrefetch: true, requestedAt: s.options.Now()})
		}
	}
}

// canPull reports whether a repository is configured, along with any keys that are needed to verify its charts.
func (s *Shelf) canPull() bool {
	return s.options.Repository != nil && s.CheckKeyring() == nil
}

// startFetch queues the missing versions that a review has not tried yet, and records them in triedVersions.
// It returns a channel that is closed when the next pull or index refresh ends, or nil if there is nothing to wait for.
func (s *Shelf) startFetch(namespace string, versions []string, triedVersions map[string]bool) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := s.options.Now()
	mustWait := false
	needsFreshIndex := len(versions) == 0
	for _, version := range versions {
		versionKey := chart.VersionKey(version)
		if versionKey == "" || s.isOnDisk(versionKey) {
			continue
		}
		if !s.isInIndex(versionKey) {
			needsFreshIndex = true
			continue
		}

		if !triedVersions[versionKey] {
			triedVersions[versionKey] = true
			s.queueOptionalPull(versionKey, optionalPull{namespace: namespace, requestedAt: now})
		}
		if state := s.pulls[versionKey]; state != nil && state.waits {
			mustWait = true
		}
	}

	// A review does not wait for a repository that failed to answer last time.
	mayRefreshIndex := s.indexErr == nil && now.Sub(s.indexTried) >= indexPause
	if needsFreshIndex && mayRefreshIndex {
		s.askForIndex()
		mustWait = true
	}

	if !mustWait {
		return nil
	}
	return s.progress
}

// queueOptionalPull queues the pull of a version, unless the pull is already active, failed recently or exceeds the
// quota. The caller must hold s.mu, as for all functions below.
func (s *Shelf) queueOptionalPull(versionKey string, pull optionalPull) {
	state := s.pulls[versionKey]
	if state == nil {
		state = &attempt{optional: true}
	}

	retryAt := state.next
	if !pull.isPrefetch {
		// state.next is pullPause after the failure, but a review may retry sooner.
		retryAt = retryAt.Add(reviewPause - pullPause)
	}
	if state.waits || pull.requestedAt.Before(retryAt) {
		return
	}

	s.forgetExpiredPulls(pull.requestedAt)
	if !s.isWithinQuota(pull) {
		return
	}

	// Until the instances are listed, any cached chart may be in use and must not be evicted.
	if !s.priorities.knowsRunningVersions() && !s.hasRoomFor(priorityReviewed) {
		return
	}

	select {
	case s.optional <- versionKey:
		state.waits = true
		s.pulls[versionKey] = state
		s.started = append(s.started, pull)
	default:
		// The queue is full. A later request can try again.
	}
}

// forgetExpiredPulls drops the pulls that no longer count against a quota.
func (s *Shelf) forgetExpiredPulls(now time.Time) {
	s.started = slices.DeleteFunc(s.started, func(pull optionalPull) bool {
		return now.Sub(pull.requestedAt) >= quotaWindow
	})
}

// isWithinQuota reports whether one more pull may start. Prefetches and reviews have separate quotas.
func (s *Shelf) isWithinQuota(pull optionalPull) bool {
	total := 0
	inNamespace := 0
	for _, earlier := range s.started {
		if earlier.isPrefetch != pull.isPrefetch {
			continue
		}

		total++
		if earlier.namespace == pull.namespace {
			inNamespace++
		}
	}

	if pull.isPrefetch {
		return total < maxPrefetched
	}
	return total < maxReviewPulls && inNamespace < maxNamespacePulls
}

// hasRoomFor reports whether the cache can take one more chart without evicting a chart of the given or a higher
// priority. Each active pull counts as such a chart.
func (s *Shelf) hasRoomFor(priority int) bool {
	occupied := 0
	for version := range s.cache.Charts() {
		if s.priorities.of(version) >= priority {
			occupied++
		}
	}
	for _, state := range s.pulls {
		if state.waits {
			occupied++
		}
	}

	return occupied < maxCached
}

// hasActiveOptionalPull reports whether an optional pull is queued or running.
func (s *Shelf) hasActiveOptionalPull() bool {
	for _, state := range s.pulls {
		if state.waits && state.optional {
			return true
		}
	}

	return false
}

func (s *Shelf) isInIndex(version string) bool {
	if s.index == nil {
		return false
	}

	_, found := s.index.Find(version)
	return found
}

func (s *Shelf) isBundled(version string) bool {
	_, err := s.bundled.Open(chart.Ref{Name: PulledChart, Version: version})
	return err == nil
}

func (s *Shelf) isOnDisk(versionKey string) bool {
	_, cachedChart := s.cached(versionKey)
	return cachedChart != nil || s.isBundled(versionKey)
}

// announceProgress wakes every waiting Fetch.
func (s *Shelf) announceProgress() {
	close(s.progress)
	s.progress = make(chan struct{})
}
