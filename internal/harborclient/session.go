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

const (
	// probeTimeout is how long a Harbor that has let requests wait in vain gets to show that it works.
	probeTimeout = 5 * time.Second
	// maxSlowAddresses ends a session although Harbor answers the probe, because each such address costs minutes.
	maxSlowAddresses = MaxInFlight
)

// Session is the state that the requests of one command share. It ends the command when Harbor stops answering,
// and lets concurrent requests share a check of the login. It is safe for concurrent use.
type Session struct {
	now func() time.Time
	// ended is cancelled when the session gives up. Its cause is the error of the last request.
	ended  context.Context //nolint:containedctx // It signals the end of the session, and belongs to no request.
	giveUp context.CancelCauseFunc

	// mu guards the five fields below.
	mu sync.Mutex
	// answers counts the answers of Harbor.
	answers int
	// lastAnswer is the time of the latest of them.
	lastAnswer time.Time
	// slowFailures counts the requests that have waited in vain since then.
	slowFailures int
	// pausesAreUseless is true if a read has failed since then, although it paused as Harbor had asked.
	pausesAreUseless bool
	// slowAddresses holds the path and query of each request of the session that has waited in vain.
	slowAddresses map[string]bool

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
	return &Session{now: now, ended: ended, giveUp: giveUp, slowAddresses: map[string]bool{}, loginCovers: -1}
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
	default:
		inARow, addresses := s.recordFailure(request, sent, timeout/2)
		if addresses >= maxSlowAddresses || (inARow > 1 && !s.isWorking(ctx, send)) {
			s.giveUp(err)
		}
	}

	return response, err
}

// isWorking probes Harbor by asking for one project. Concurrent callers share the probe.
// Without it, a healthy Harbor would look silent whenever only the slow requests of a batch are left.
func (s *Session) isWorking(ctx context.Context, send sender) bool {
	answersBefore := s.answerCount()

	probed := <-s.probes.DoChan("", func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()

		return send(ctx, call{method: http.MethodGet, path: "/projects", query: url.Values{"page_size": {"1"}}})
	})

	isCancelled := errors.Is(probed.Err, context.Canceled) // That says nothing about Harbor.
	return isAnswer(probed.Err) || isCancelled || s.answerCount() > answersBefore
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

// recordFailure notes a request without an answer. It returns the number of slow failures since the last answer,
// and the number of addresses that have had one. A slow failure takes at least the given time, in which Harbor answers
// nothing.
func (s *Session) recordFailure(request call, sent time.Time, slow time.Duration) (inARow, addresses int) {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := s.now()
	if now.Sub(sent) < slow || now.Sub(s.lastAnswer) < slow {
		return 0, 0
	}

	s.slowFailures++
	s.slowAddresses[request.path+"?"+request.query.Encode()] = true
	return s.slowFailures, len(s.slowAddresses)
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
