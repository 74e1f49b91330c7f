package harborclient

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
)

// probeTimeout is how long a Harbor that has let requests wait in vain gets to show that it works.
const probeTimeout = 5 * time.Second

// Session is the state that the requests of one command share. It ends the command when Harbor stops answering,
// and lets concurrent requests share a check of the login. It is safe for concurrent use.
type Session struct {
	now func() time.Time
	// ended is cancelled when the session gives up. Its cause is the error of the last request.
	ended  context.Context //nolint:containedctx // It signals the end of the session, and belongs to no request.
	giveUp context.CancelCauseFunc

	// mu guards the four fields below.
	mu sync.Mutex
	// answers counts the answers of Harbor.
	answers int
	// lastAnswer is the time of the latest of them.
	lastAnswer time.Time
	// slowFailures counts the requests that have waited in vain since then.
	slowFailures int
	// pausesAreUseless is true if a read has failed since then, although it paused as Harbor had asked.
	pausesAreUseless bool

	// probes lets concurrent requests share the probe that decides whether the session gives up.
	probes singleflight.Group

	// loginMu is held during a check of the login, and guards loginCovers.
	loginMu sync.Mutex
	// loginCovers is the number of answers that had arrived when the last successful check of the login began.
	loginCovers int
}

// NewSession returns the Session for the client of one command.
func NewSession(now func() time.Time) *Session {
	ended, giveUp := context.WithCancelCause(context.Background()) //nolint:forbidigo // It only signals the end.
	return &Session{now: now, ended: ended, giveUp: giveUp, loginCovers: -1}
}

// Err returns the error with which the session gave up. It is nil while Harbor answers, and for a nil Session.
func (s *Session) Err() error {
	if s == nil {
		return nil
	}
	return context.Cause(s.ended) //nolint:wrapcheck // It is the error of a request.
}

// Err returns the error with which the client's Session gave up, or nil. All further requests fail at once.
func (c *Client) Err() error { return c.options.Session.Err() }

// answerCount returns the number of Harbor's answers so far, or 0 for a nil Session.
func (s *Session) answerCount() int {
	if s == nil {
		return 0
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return s.answers
}

// sender sends one request, without a retry.
type sender func(context.Context, call) (answer, error)

// watch sends one request, and may give up at the second request that waits in vain while Harbor answers no other.
// So a Harbor that hangs costs concurrent reads one timeout, while a single lost request is still repeated.
// A quick failure costs little, and ends nothing.
func (s *Session) watch(ctx context.Context, request call, timeout time.Duration, send sender) (answer, error) {
	if err := s.Err(); err != nil {
		return answer{}, err
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.ended, cancel)()

	sent := s.now()
	response, err := send(ctx, request)

	switch {
	case isAnswer(err):
		s.recordAnswer()
	case s.Err() != nil:
		return answer{}, s.Err()
	case ctx.Err() != nil:
		// The caller has cancelled the request, which says nothing about Harbor.
	case s.recordFailure(sent, timeout/2) > 1:
		<-s.probes.DoChan("", func() (any, error) {
			s.giveUpUnlessProbeIsAnswered(ctx, send, err)
			return struct{}{}, nil
		})
	}

	return response, err
}

// giveUpUnlessProbeIsAnswered asks for one project, which a working Harbor lists at once.
// Without the probe, a healthy Harbor would look silent whenever only the slow requests of a batch are left.
func (s *Session) giveUpUnlessProbeIsAnswered(ctx context.Context, send sender, cause error) {
	probeCtx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()

	probe := call{method: http.MethodGet, path: "/projects", query: url.Values{"page_size": {"1"}}}
	if _, err := send(probeCtx, probe); isAnswer(err) {
		s.recordAnswer()
	} else if ctx.Err() == nil {
		s.giveUp(cause)
	}
}

// isAnswer reports whether the result of a request shows that Harbor works. Its own status 500 does, because that is
// also its answer for a deleted retention policy.
func isAnswer(err error) bool {
	harborErr, ok := errors.AsType[*Error](err)
	if !ok || !isTemporary(err) {
		return true
	}
	return harborErr.spoken && harborErr.Class != Throttled && harborErr.RetryAfter == 0
}

func (s *Session) recordAnswer() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.answers++
	s.lastAnswer = s.now()
	s.slowFailures = 0
	s.pausesAreUseless = false
}

// recordFailure notes a request without an answer. It returns the number of requests since the last answer that have
// failed slowly: each took at least the given time, in which Harbor answered nothing.
func (s *Session) recordFailure(sent time.Time, slow time.Duration) int {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := s.now()
	if now.Sub(sent) >= slow && now.Sub(s.lastAnswer) >= slow {
		s.slowFailures++
	}
	return s.slowFailures
}

// stopPausing keeps further reads from waiting for Retry-After, until Harbor answers again.
func (s *Session) stopPausing() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.pausesAreUseless = true
}

func (s *Session) mayPause() bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return !s.pausesAreUseless
}

// shareLoginCheck calls check, unless a check has succeeded that began after all answers which the caller can have
// seen. An earlier check proves nothing, because another client's wrong password may have locked the account since.
func (s *Session) shareLoginCheck(check func() error) error {
	seen := s.answerCount()

	s.loginMu.Lock()
	defer s.loginMu.Unlock()

	if s.loginCovers >= seen {
		return nil
	}

	before := s.answerCount()
	if err := check(); err != nil {
		return err
	}

	// The answer to the check needs no check, but it can be told from the others only if it is alone.
	s.loginCovers = before
	if s.answerCount() == before+1 {
		s.loginCovers++
	}
	return nil
}
