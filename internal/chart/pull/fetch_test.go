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

// started runs the workers of a Shelf until the test ends.
func started(t *testing.T, s *Shelf) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = s.Start(ctx) })
	t.Cleanup(func() {
		stop()
		running.Wait()
	})
}

// request does what a review does that has no time to wait, and then what the workers do. It returns the number of pulls.
func request(t *testing.T, s *Shelf, namespace string, versions ...string) int {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	s.Fetch(ctx, namespace, versions)
	return pullOptional(t, s)
}

func pullOptional(t *testing.T, s *Shelf) int {
	t.Helper()
	n := len(s.optional)
	for range n {
		s.pull(t.Context(), <-s.optional)
	}
	return n
}

func has(s *Shelf, version string) bool {
	_, err := s.ForReviews().Open(gitlab(version))
	return err == nil
}

func patches(n int) []string {
	versions := make([]string, n)
	for i := range versions {
		versions[i] = fmt.Sprintf("10.4.%d", i)
	}
	return versions
}

func TestReviewsWaitForOnePull(t *testing.T) {
	server := serve(t, "10.5.0")
	s, _ := shelf(t, server, nil)
	started(t, s)
	var reviews sync.WaitGroup
	for range 20 {
		reviews.Go(func() {
			if s.Fetch(t.Context(), "a", []string{"v10.5.0", "10.9.9", "latest"}); !has(s, "10.5.0") {
				t.Error("the review goes on without the chart")
			}
		})
	}
	reviews.Wait()
	if asked := server.requests(); asked["/charts/gitlab-10.5.0.tgz"] != 1 || len(asked) != 3 {
		t.Errorf("the requests were %v", asked)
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
	started(t, s)
	changed := s.Fetch(review, "a", []string{"10.5.0"})
	close(answer)
	if changed {
		t.Error("the review waited for a repository that did not answer")
	}
	if s.Fetch(t.Context(), "a", []string{"10.5.0"}); !has(s, "10.5.0") || server.requests()["/charts/gitlab-10.5.0.tgz"] != 1 {
		t.Errorf("the second review has no chart after the requests %v", server.requests())
	}
}

func TestAReviewFindsAVersionThatIsNewerThanTheIndex(t *testing.T) {
	server := serve(t, "10.4.1")
	s, clock := shelf(t, server, nil)
	server.publish(t, "10.5.0")
	started(t, s)
	if s.Fetch(t.Context(), "a", []string{"10.5.0"}) || server.requests()["/charts/index.yaml"] != 1 {
		t.Errorf("an index that was just read is read again: %v", server.requests())
	}
	clock.pass(indexPause)
	if !s.Fetch(t.Context(), "a", []string{"10.5.0"}) || !has(s, "10.5.0") {
		t.Errorf("the chart is not there after the requests %v", server.requests())
	}
}

func TestAReviewPullsNothingThatIsNotTrusted(t *testing.T) {
	server := serve(t, "10.5.0")
	keys := keyring(t)
	s, _ := shelf(t, server, func(o *Options) { o.Keyring = keys })
	if n := request(t, s, "a", "10.5.0"); n != 0 {
		t.Errorf("%d pulls without a key", n)
	}
	trust(t, keys, newKey(t))
	request(t, s, "a", "10.5.0")
	if err := pending(t, s.ForReviews(), "10.5.0"); !errors.Is(err, ErrUntrusted) {
		t.Errorf("a chart with another signature: %v", err)
	}
}

func TestReviewsHaveAQuota(t *testing.T) {
	versions := patches(maxReviewPulls + 2)
	s, clock := shelf(t, serve(t, versions...), nil)
	s.SetRunning(nil)
	if n := request(t, s, "a", versions...); n != maxNamespacePulls {
		t.Errorf("one namespace started %d pulls", n)
	}
	total := maxNamespacePulls
	for _, namespace := range []string{"b", "c", "d", "e"} {
		total += request(t, s, namespace, versions...)
	}
	if total != maxReviewPulls {
		t.Errorf("all namespaces started %d pulls", total)
	}
	last := versions[len(versions)-1]
	_ = pending(t, s.ForReconciles(), last)
	if pullNext(t, s); !has(s, last) {
		t.Error("the quota keeps a reconcile from its chart")
	}
	if clock.pass(quotaWindow); request(t, s, "a", versions...) == 0 {
		t.Error("the quota does not come back")
	}
}

func TestAFailedOptionalPullDelaysNoReconcile(t *testing.T) {
	server := serve(t, "10.5.0")
	s, clock := shelf(t, server, nil)
	server.handle = func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(http.StatusForbidden)
		return true
	}
	if first, again := request(t, s, "a", "10.5.0"), request(t, s, "a", "10.5.0"); first != 1 || again != 0 {
		t.Errorf("%d pulls, and %d right after the failure", first, again)
	}
	clock.pass(reviewPause)
	if s.Prefetch([]string{"10.5.0"}); len(s.optional) != 0 || request(t, s, "a", "10.5.0") != 1 {
		t.Error("a prefetch tries again early, or a review does not")
	}
	server.handle = nil
	if err := pending(t, s.ForReconciles(), "10.5.0"); err != nil {
		t.Errorf("a reconcile reports a pull that it did not ask for: %v", err)
	}
	if pullNext(t, s); !has(s, "10.5.0") {
		t.Error("the chart is not there")
	}
}

func TestPrefetchPullsOneAtATimeAndKeepsTheCharts(t *testing.T) {
	versions := patches(maxPrefetched + 1)
	s, clock := shelf(t, serve(t, versions...), nil)
	for i := range len(versions) + 1 {
		s.Prefetch(versions)
		if n := pullOptional(t, s); n > 1 || (n == 1) != (i < maxPrefetched) {
			t.Fatalf("call %d started %d pulls", i, n)
		}
	}
	for range 3 {
		clock.pass(20 * time.Minute)
		s.Prefetch(versions[:1])
		s.look(t.Context())
	}
	if !has(s, versions[0]) || has(s, versions[1]) || len(s.optional) != 0 {
		t.Errorf("the cache has %v", s.Refs())
	}
}

// TestNoRequestEvictsAChartThatRuns asks for random versions by every way in. The charts that run are the least recently used ones.
func TestNoRequestEvictsAChartThatRuns(t *testing.T) {
	versions := patches(10)
	server := serve(t, versions...)
	for seed := range uint64(3) {
		r := rand.New(rand.NewPCG(seed, 0))
		s, clock := shelf(t, server, nil)
		s.cache.MaxCharts = 4
		running := versions[:1+seed]
		s.SetRunning(running)
		request(t, s, "a", running...)
		for step := range 40 {
			clock.pass(time.Duration(r.IntN(300)) * time.Second)
			switch version := versions[len(running)+r.IntN(len(versions)-len(running)-2)]; r.IntN(3) {
			case 0:
				request(t, s, "a", version)
			case 1:
				s.Prefetch([]string{version})
				pullOptional(t, s)
			case 2:
				if _, err := s.ForReconciles().Open(gitlab(version)); err != nil {
					pullNext(t, s)
				}
				if request(t, s, "b", versions[len(versions)-2:]...); !has(s, version) {
					t.Fatalf("seed %d, step %d: a review evicted %s, which a reconcile needs", seed, step, version)
				}
			}
			for _, version := range running {
				if !has(s, version) {
					t.Fatalf("seed %d, step %d: %s is evicted", seed, step, version)
				}
			}
		}
	}
}

func TestTheBundledKeyCountsUntilThereIsAKeyring(t *testing.T) {
	server := serve(t, "10.4.1", "10.5.0")
	own, bundled := Keyring(filepath.Join(t.TempDir(), "keyring")), keyring(t, server.key)
	s, _ := shelf(t, server, func(o *Options) {
		o.Keyring = &own
		o.DefaultKeyring = *bundled
		o.KeyAdvice = "add one"
	})
	if request(t, s, "a", "10.4.1"); !has(s, "10.4.1") {
		t.Errorf("the bundled key is not trusted: %v", pending(t, s.ForReviews(), "10.4.1"))
	}
	trust(t, &own, newKey(t))
	if request(t, s, "a", "10.5.0"); !errors.Is(pending(t, s.ForReviews(), "10.5.0"), ErrUntrusted) {
		t.Error("the keyring does not replace the bundled key")
	}
	if trust(t, &own); !errors.Is(s.CheckKeyring(), ErrNoKeyring) {
		t.Error("an empty keyring falls back to the bundled key")
	}
	must(t, errors.Join(os.Remove(string(own)), os.Remove(string(*bundled))))
	if err := s.CheckKeyring(); err == nil || !strings.HasSuffix(err.Error(), string(own)+" does not exist; add one") {
		t.Errorf("without any key: %v", err)
	}
}
