package harborclient

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"time"
)

const (
	// readAttempts is how often a read is tried while Harbor is overloaded or unavailable.
	readAttempts = 3
	// firstPause is the pause before the second attempt. It doubles with each further attempt.
	firstPause = 200 * time.Millisecond
	// maxRetryAfter limits the pause that an answer can ask for, so that a wrong header does not stop all work.
	maxRetryAfter = 5 * time.Minute
	// maxCommandPause is the longest pause that a command waits for. It covers a rate limit by the minute.
	maxCommandPause = time.Minute
	// maxWorkerPause is the longest pause that a worker of the operator waits for. Other Harbors need that worker too.
	maxWorkerPause = 2 * time.Second
)

// RetryAfter returns the pause that Harbor asked for with an error, or zero.
func RetryAfter(err error) time.Duration {
	if harborErr, ok := errors.AsType[*Error](err); ok {
		return harborErr.RetryAfter
	}
	return 0
}

// parseRetryAfter reads the header Retry-After, which holds a number of seconds or a date by the server's clock.
func parseRetryAfter(header http.Header) time.Duration {
	value := header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil {
		return min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}

	until, untilErr := http.ParseTime(value)
	now, nowErr := http.ParseTime(header.Get("Date"))
	if untilErr != nil || nowErr != nil {
		return 0
	}
	return min(max(until.Sub(now), 0), maxRetryAfter)
}

// isTemporary reports whether a request that failed may succeed if it is sent again.
func isTemporary(err error) bool {
	return (Is(err, Throttled) || Is(err, Unavailable)) && !errors.Is(err, errTooLarge)
}

// readWithRetry sends a request that changes nothing, and repeats it after a temporary failure.
func (c *Client) readWithRetry(ctx context.Context, request call) (answer, error) {
	session := c.options.Session
	failures := 0
	answersBefore := session.answerCount()
	answersSeen := answersBefore

	for {
		response, err := c.send(ctx, request)
		if !isTemporary(err) || session.Err() != nil {
			return response, err
		}

		if harborErr, ok := errors.AsType[*Error](err); ok && session != nil && harborErr.RetryAfter > maxCommandPause {
			harborErr.Advice = "try again in " + harborErr.RetryAfter.String()
			return response, err
		}

		// A rate limit that lets other requests through is no failure, because this request gets its turn.
		answers := session.answerCount()
		isQueued := Is(err, Throttled) && answers > answersSeen
		answersSeen = answers
		if !isQueued {
			failures++
		}

		if failures == readAttempts || !c.canWait(ctx, RetryAfter(err)) {
			// If the pauses have helped no request, each further read would wait in vain too.
			if session != nil && RetryAfter(err) > 0 && answers == answersBefore {
				session.stopPausing()
			}
			return response, err
		}

		backoff := firstPause << max(failures-1, 0)
		select {
		case <-ctx.Done():
			return response, err
		case <-time.After(max(backoff, RetryAfter(err))):
		}
	}
}

// canWait reports whether a read waits for the pause that Harbor asks for. If not, the read fails. The operator ends
// the reconcile, and starts the next one after the pause. It also does so if a short pause would use up the time until
// a deadline, such as the next run of a retention policy.
func (c *Client) canWait(ctx context.Context, pause time.Duration) bool {
	if pause == 0 {
		return true
	}
	if session := c.options.Session; session != nil {
		return session.mayPause()
	}

	deadline, hasDeadline := ctx.Deadline()
	usesUpDeadline := hasDeadline && pause > time.Until(deadline)/readAttempts
	return pause <= maxWorkerPause && !usesUpDeadline
}
