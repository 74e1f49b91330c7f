package connection

import (
	"context"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

type answerWith func(*http.Request) int

func (a answerWith) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: a(r), Body: io.NopCloser(strings.NewReader("[]"))}, nil
}

// request does what a reconcile does: it builds a client and reads through it.
func request(ctx context.Context, s *sessions, uid, password string, harbor answerWith) error {
	c, err := s.open(uid, harborclient.Options{BaseURL: "http://harbor.invalid", Username: "admin", Password: password, Transport: harbor, Timeout: time.Minute}, time.Now)
	if err != nil {
		return err
	}
	return c.Get(ctx, "/labels", new([]struct{}))
}

func TestReconcilesShareTheRequestLimitOfTheirConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s sessions
		var inFlight atomic.Int64
		release := make(chan struct{})
		for i := range 40 {
			go func() {
				_ = request(t.Context(), &s, strconv.Itoa(i%2), "right", func(r *http.Request) int {
					if strings.HasSuffix(r.URL.Path, "/labels") {
						inFlight.Add(1)
						<-release
					}
					return http.StatusOK
				})
			}()
		}
		synctest.Wait()
		if got := inFlight.Load(); got != 16 {
			t.Errorf("two connections have %d requests in flight, want 8 each", got)
		}
		close(release)
	})
}

func TestARefusedPasswordIsRarelyRepeatedAndANewOneIsTriedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s sessions
		var wrong atomic.Int64
		accepted := "new"
		harbor := func(r *http.Request) int {
			if _, password, _ := r.BasicAuth(); password != accepted {
				wrong.Add(1)
				return http.StatusUnauthorized
			}
			return http.StatusOK
		}
		for range 120 {
			var reconciles sync.WaitGroup
			for i := range 20 {
				reconciles.Go(func() {
					if err := request(t.Context(), &s, strconv.Itoa(i%3), "stale", harbor); !harborclient.Is(err, harborclient.Unauthorized) {
						t.Errorf("got %v, want Unauthorized", err)
					}
				})
			}
			reconciles.Wait()
			time.Sleep(30 * time.Second)
		}
		if got := wrong.Load(); got > 16 {
			t.Errorf("2,400 reconciles in an hour sent the password %d times, want at most 16", got)
		}
		if err := request(t.Context(), &s, "0", "new", harbor); err != nil {
			t.Errorf("with a corrected Secret: %v", err)
		}
		accepted = "stale"
		time.Sleep(5 * time.Minute)
		if err := request(t.Context(), &s, "1", "stale", harbor); err != nil {
			t.Errorf("after the password was set in Harbor: %v", err)
		}
	})
}
