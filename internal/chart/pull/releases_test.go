package pull

import (
	"net/http"
	"slices"
	"testing"
	"time"
)

func TestARepositoryThatStopsAnsweringIsReportedAfterSixHours(t *testing.T) {
	server := serve(t, "10.5.0")
	s, clock := shelf(t, server, nil)
	refuse := func(w http.ResponseWriter, _ *http.Request) (handled bool) {
		w.WriteHeader(http.StatusUnauthorized)
		return true
	}

	// Each step builds on those before it.
	const month = 30 * 24 * time.Hour
	steps := []struct {
		name      string
		after     time.Duration
		refuses   bool
		wantStale bool
	}{
		{name: "an answer after a month", after: month},
		{name: "five hours without an answer", after: 5 * time.Hour, refuses: true},
		{name: "six hours without an answer", after: time.Hour, refuses: true, wantStale: true},
		{name: "a month without an answer", after: month, refuses: true, wantStale: true},
		{name: "the repository recovers", after: time.Minute},
		{name: "the first hour of another outage", after: time.Hour, refuses: true},
	}
	for _, step := range steps {
		server.handle = nil
		if step.refuses {
			server.handle = refuse
		}
		clock.pass(step.after)

		s.readIndex(t.Context())

		got := s.ForReconciles().Releases(PulledChart)
		if (got.Stale != nil) != step.wantStale {
			t.Errorf("%s: Stale = %v, want stale: %t", step.name, got.Stale, step.wantStale)
		}
		if got.Unread {
			t.Errorf("%s: Unread = true, want the last index to stay in use", step.name)
		}
		if want := []string{"10.5.0"}; !slices.Equal(got.Versions, want) {
			t.Errorf("%s: Versions = %q, want %q", step.name, got.Versions, want)
		}
	}
}
