package lifecycle_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// This file is Harbor's side of the simulation in scheduler_test.go: the outages, the pushes and the scheduled run.

// outage is a time in which some requests fail. Its times count from the run.
type outage struct {
	from, to time.Duration
	// requests is a part of "METHOD /path", empty for all.
	requests string
	// status is the answer. With 504, the request takes effect first.
	status int
}

// Common values of outage.status.
const (
	noAnswer    = 0
	unavailable = http.StatusServiceUnavailable
)

// latency is how far each request of the operator advances the clock.
const latency = 20 * time.Millisecond

// RoundTrip is the network between the operator and Harbor.
func (s *simulation) RoundTrip(r *http.Request) (*http.Response, error) {
	select {
	case <-r.Context().Done():
		return nil, r.Context().Err()
	case <-time.After(latency):
	}
	s.runDueEvents()

	now := time.Since(s.runAt)
	request := r.Method + " " + strings.TrimPrefix(r.URL.Path, fakeharbor.Prefix)
	current := slices.IndexFunc(s.outages, func(o outage) bool {
		return o.from <= now && now < o.to && strings.Contains(request, o.requests)
	})
	if current < 0 {
		return s.serve(r)
	}

	switch s.outages[current].status {
	case noAnswer:
		<-r.Context().Done()
		return nil, r.Context().Err()
	case http.StatusGatewayTimeout:
		s.harbor.Fail(fakeharbor.Fault{Status: http.StatusGatewayTimeout, After: true, Times: 1})
	default:
		s.harbor.Fail(fakeharbor.Fault{Status: s.outages[current].status, Times: 1})
	}
	return s.serve(r)
}

// serve passes a request to Harbor without a socket, which synctest's clock could not wait for.
func (s *simulation) serve(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	if r.Body == nil {
		r.Body = http.NoBody
	}
	r.URL.Path = "/" + strings.TrimPrefix(r.URL.Path, "/")

	answer := httptest.NewRecorder()
	s.harbor.ServeHTTP(answer, r)
	return answer.Result(), nil
}

// runDueEvents makes the excess pushes and the scheduled run once their time has come. Nothing else changes Harbor
// between two requests, so this is as exact as a timer.
func (s *simulation) runDueEvents() {
	if s.excessPushesAt != 0 && time.Since(s.runAt) >= s.excessPushesAt {
		s.excessPushesAt = 0 // Push only once.
		s.push(excessImages)
	}

	if s.runIsOver || time.Now().Before(s.runAt) {
		return
	}
	s.runIsOver = true
	if s.harborSchedule() == noSchedule {
		return
	}

	_, err := s.admin().Post(s.t.Context(), "/retentions/1/executions", fakeharbor.Object{"dry_run": false}, nil)
	s.must(err)
	for range 2 { // The simulated Harbor deletes when a run is listed again.
		s.must(s.admin().Get(s.t.Context(), "/retentions/1/executions", new([]fakeharbor.Object)))
	}
	s.deletedByRun = s.pushedImages - len(s.harbor.Objects("artifacts"))
}

// admin returns a client that no outage affects.
func (s *simulation) admin() *harborclient.Client {
	c, err := harborclient.New(harborclient.Options{
		BaseURL:   s.harbor.URL,
		Username:  fakeharbor.Admin,
		Password:  fakeharbor.Password,
		Timeout:   time.Minute,
		Transport: roundTripper(s.serve),
	})
	s.must(err)
	return c
}

// push adds images, each newer than the last.
func (s *simulation) push(count int) {
	for range count {
		s.pushedImages++
		s.harbor.Add("artifacts", fakeharbor.Object{
			"repository": "shop/app",
			"digest":     fmt.Sprint("sha256:", s.pushedImages),
			"tags":       []any{fakeharbor.Object{"name": fmt.Sprint("build-", s.pushedImages)}},
			"push_time":  time.Unix(int64(s.pushedImages), 0).UTC().Format(time.RFC3339),
		})
	}
}

// harborSchedule is the schedule in Harbor.
func (s *simulation) harborSchedule() string {
	trigger, _ := s.harbor.Objects("retentions")[0]["trigger"].(fakeharbor.Object)
	settings, _ := trigger["settings"].(fakeharbor.Object)
	cron, _ := settings["cron"].(string)
	return cron
}

// removeOwnershipMarker makes the policy in Harbor look hand-made. The operator's marker is in the trigger.
func (s *simulation) removeOwnershipMarker() {
	s.harbor.Change("retentions", func(o fakeharbor.Object) {
		o["trigger"] = fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": hourly}}
	})
}

// roundTripper turns a function into an http.RoundTripper.
type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }
