package pull

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// A Shelf pulls charts for three callers. A reconcile needs its chart. The pulls of admission reviews (Fetch) and
// of Prefetch are optional, and have quotas. In these tests "a", "b" and so on are the namespaces of reviews.

func TestConcurrentReviewsShareOnePull(t *testing.T) {
	server := serve(t, "10.5.0")
	s, _ := shelf(t, server, nil)
	startWorkers(t, s)

	var reviews sync.WaitGroup
	for range 20 {
		reviews.Go(func() {
			s.Fetch(t.Context(), "a", []string{"v10.5.0", "10.9.9", "latest"})
			expectCached(t, s, "10.5.0")
		})
	}
	reviews.Wait()

	expectOneRequest(t, server, "/charts/gitlab-10.5.0.tgz")
	if got := server.requests(); len(got) != 3 {
		t.Errorf("requests = %v, want only the index, the archive and its signature", got)
	}
}

func TestAPullOutlivesTheReviewThatStartedIt(t *testing.T) {
	server := serve(t, "10.5.0")
	s, _ := shelf(t, server, nil)
	review, giveUp := context.WithCancel(t.Context())
	answer := make(chan struct{})
	server.handle = func(http.ResponseWriter, *http.Request) bool {
		giveUp()
		<-answer
		return false
	}
	startWorkers(t, s)

	changed := s.Fetch(review, "a", []string{"10.5.0"})
	close(answer)
	if changed {
		t.Error("Fetch() = true before the repository answered, want false")
	}

	s.Fetch(t.Context(), "a", []string{"10.5.0"})
	expectCached(t, s, "10.5.0")
	expectOneRequest(t, server, "/charts/gitlab-10.5.0.tgz")
}

func TestAReviewFindsAVersionThatIsNewerThanTheIndex(t *testing.T) {
	server := serve(t, "10.4.1")
	s, clock := shelf(t, server, nil)
	server.publish(t, "10.5.0")
	startWorkers(t, s)

	if s.Fetch(t.Context(), "a", []string{"10.5.0"}) {
		t.Error("Fetch() = true right after the index was read, want false")
	}
	expectOneRequest(t, server, "/charts/index.yaml")

	clock.pass(indexPause)
	if !s.Fetch(t.Context(), "a", []string{"10.5.0"}) {
		t.Error("Fetch() = false after indexPause, want true")
	}
	expectCached(t, s, "10.5.0")
}

func TestAReviewPullsNothingThatIsNotTrusted(t *testing.T) {
	server := serve(t, "10.5.0")
	keys := keyring(t)
	s, _ := shelf(t, server, func(o *Options) { o.Keyring = keys })

	if n := reviewAndPull(t, s, "a", "10.5.0"); n != 0 {
		t.Errorf("pulls without a key = %d, want 0", n)
	}

	trust(t, keys, newKey(t))
	reviewAndPull(t, s, "a", "10.5.0")
	if err := pending(t, s.ForReviews(), "10.5.0"); !errors.Is(err, ErrUntrusted) {
		t.Errorf("error with another key = %v, want %v", err, ErrUntrusted)
	}
}

func TestReviewsHaveAQuota(t *testing.T) {
	versions := patches(maxReviewPulls + 2)
	s, clock := shelf(t, serve(t, versions...), nil)
	s.SetRunning(nil)

	if n := reviewAndPull(t, s, "a", versions...); n != maxNamespacePulls {
		t.Errorf("pulls of one namespace = %d, want %d", n, maxNamespacePulls)
	}

	total := maxNamespacePulls
	for _, namespace := range []string{"b", "c", "d", "e"} {
		total += reviewAndPull(t, s, namespace, versions...)
	}
	if total != maxReviewPulls {
		t.Errorf("pulls of all namespaces = %d, want %d", total, maxReviewPulls)
	}

	// The quota does not apply to a reconcile.
	last := versions[len(versions)-1]
	must(t, pending(t, s.ForReconciles(), last))
	pullNext(t, s)
	expectCached(t, s, last)

	clock.pass(quotaWindow)
	if n := reviewAndPull(t, s, "a", versions...); n == 0 {
		t.Error("pulls after quotaWindow = 0, want some")
	}
}

func TestAFailedOptionalPullDelaysNoReconcile(t *testing.T) {
	server := serve(t, "10.5.0")
	s, clock := shelf(t, server, nil)
	server.handle = func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(http.StatusForbidden)
		return true
	}

	if n := reviewAndPull(t, s, "a", "10.5.0"); n != 1 {
		t.Errorf("pulls of the first review = %d, want 1", n)
	}
	if n := reviewAndPull(t, s, "a", "10.5.0"); n != 0 {
		t.Errorf("pulls right after the failure = %d, want 0", n)
	}

	clock.pass(reviewPause)
	s.Prefetch([]string{"10.5.0"})
	if n := len(s.optional); n != 0 {
		t.Errorf("prefetches after reviewPause = %d, want 0", n)
	}
	if n := reviewAndPull(t, s, "a", "10.5.0"); n != 1 {
		t.Errorf("pulls of a review after reviewPause = %d, want 1", n)
	}

	server.handle = nil // The repository recovers.
	if err := pending(t, s.ForReconciles(), "10.5.0"); err != nil {
		t.Errorf("a reconcile reports a pull that it did not ask for: %v", err)
	}
	pullNext(t, s)
	expectCached(t, s, "10.5.0")
}

func TestPrefetchPullsOneAtATimeAndKeepsTheCharts(t *testing.T) {
	versions := patches(maxPrefetched + 1)
	s, clock := shelf(t, serve(t, versions...), nil)

	for i := range len(versions) + 1 {
		want := 1
		if i >= maxPrefetched {
			want = 0
		}
		s.Prefetch(versions)
		if n := pullOptional(t, s); n != want {
			t.Fatalf("pulls of call %d = %d, want %d", i, n, want)
		}
	}

	// For an hour, only the first version is still wanted.
	for range 3 {
		clock.pass(20 * time.Minute)
		s.Prefetch(versions[:1])
		s.look(t.Context())
	}
	expectCached(t, s, versions[0])
	if isCached(s, versions[1]) {
		t.Errorf("cached charts = %v, want %s to have expired", s.Refs(), versions[1])
	}
	if n := len(s.optional); n != 0 {
		t.Errorf("queued pulls = %d, want 0", n)
	}
}

// Random callers ask for random versions. The running charts are the least recently used, so they would go first.
func TestNoRequestEvictsAChartThatRuns(t *testing.T) {
	const byReview, byPrefetch, byReconcile = 0, 1, 2
	versions := patches(10)
	server := serve(t, versions...)

	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 0))
		s, clock := shelf(t, server, nil)
		s.cache.MaxCharts = 4
		running, others, spare := versions[:1+seed], versions[1+seed:8], versions[8:]
		s.SetRunning(running)
		reviewAndPull(t, s, "a", running...)

		for step := range 40 {
			clock.pass(time.Duration(random.IntN(300)) * time.Second)
			version := others[random.IntN(len(others))]
			switch random.IntN(3) {
			case byReview:
				reviewAndPull(t, s, "a", version)
			case byPrefetch:
				s.Prefetch([]string{version})
				pullOptional(t, s)
			case byReconcile:
				if _, err := s.ForReconciles().Open(gitlab(version)); err != nil {
					pullNext(t, s)
				}
				reviewAndPull(t, s, "b", spare...)
				if !isCached(s, version) {
					t.Fatalf("seed %d, step %d: a review evicted %s, which a reconcile needs", seed, step, version)
				}
			}

			for _, version := range running {
				if !isCached(s, version) {
					t.Fatalf("seed %d, step %d: the running chart %s was evicted", seed, step, version)
				}
			}
		}
	}
}

func TestTheBundledKeyCountsUntilThereIsAKeyring(t *testing.T) {
	server := serve(t, "10.4.1", "10.5.0")
	own := Keyring(filepath.Join(t.TempDir(), "keyring"))
	bundled := keyring(t, server.key)
	s, _ := shelf(t, server, func(o *Options) {
		o.Keyring = &own
		o.DefaultKeyring = *bundled
		o.KeyAdvice = "add one"
	})

	reviewAndPull(t, s, "a", "10.4.1")
	expectCached(t, s, "10.4.1")

	trust(t, &own, newKey(t))
	reviewAndPull(t, s, "a", "10.5.0")
	if err := pending(t, s.ForReviews(), "10.5.0"); !errors.Is(err, ErrUntrusted) {
		t.Errorf("error with a keyring of another key = %v, want %v", err, ErrUntrusted)
	}

	trust(t, &own)
	if err := s.CheckKeyring(); !errors.Is(err, ErrNoKeyring) {
		t.Errorf("CheckKeyring() with an empty keyring = %v, want %v", err, ErrNoKeyring)
	}

	must(t, os.Remove(string(own)))
	must(t, os.Remove(string(*bundled)))
	want := string(own) + " does not exist; add one"
	if err := s.CheckKeyring(); err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("CheckKeyring() without any keyring = %v, want it to end with %q", err, want)
	}
}

// startWorkers runs the workers of a Shelf until the test ends.
func startWorkers(t *testing.T, s *Shelf) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = s.Start(ctx) })
	t.Cleanup(func() {
		stop()
		running.Wait()
	})
}

// reviewAndPull asks as a review that does not wait, runs the queued pulls, and returns their number.
func reviewAndPull(t *testing.T, s *Shelf, namespace string, versions ...string) int {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	s.Fetch(ctx, namespace, versions)
	return pullOptional(t, s)
}

// pullOptional runs the queued pulls of reviews and prefetches, and returns their number.
func pullOptional(t *testing.T, s *Shelf) int {
	t.Helper()
	n := len(s.optional)
	for range n {
		s.pull(t.Context(), <-s.optional)
	}
	return n
}

// isCached reports whether a review can open a version.
func isCached(s *Shelf, version string) bool {
	_, err := s.ForReviews().Open(gitlab(version))
	return err == nil
}

func expectCached(t *testing.T, s *Shelf, version string) {
	t.Helper()
	if _, err := s.ForReviews().Open(gitlab(version)); err != nil {
		t.Errorf("Open(%s) error = %v, want the cached chart", version, err)
	}
}

func expectOneRequest(t *testing.T, repository *server, path string) {
	t.Helper()
	if got := repository.requests()[path]; got != 1 {
		t.Errorf("requests for %s = %d, want 1", path, got)
	}
}

// patches returns n versions from 10.4.0 on.
func patches(n int) []string {
	versions := make([]string, n)
	for i := range versions {
		versions[i] = fmt.Sprintf("10.4.%d", i)
	}
	return versions
}
