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
	for i, step := range []struct {
		after          time.Duration
		answers, stale bool
	}{
		{30 * 24 * time.Hour, true, false},
		{5 * time.Hour, false, false},
		{time.Hour, false, true},
		{30 * 24 * time.Hour, false, true},
		{time.Minute, true, false},
		{time.Hour, false, false},
	} {
		server.handle = func(w http.ResponseWriter, _ *http.Request) bool {
			if !step.answers {
				w.WriteHeader(http.StatusUnauthorized)
			}
			return !step.answers
		}
		clock.pass(step.after)
		s.readIndex(t.Context())
		got := s.ForReconciles().Releases(PulledChart)
		if (got.Stale != nil) != step.stale || got.Unread || !slices.Equal(got.Versions, []string{"10.5.0"}) {
			t.Errorf("step %d: got %+v", i, got)
		}
	}
}
