package pull

import (
	"errors"
	"io"
	"net/http"
	"strconv"
	"syscall"
	"time"

	"oras.land/oras-go/v2/registry/remote/retry"
)

const (
	// maxRetries is how often a request is repeated after its first attempt.
	maxRetries = 3
	// firstDelay is the wait before the first retry, unless the server sends Retry-After.
	firstDelay = 500 * time.Millisecond
	// maxDelay is the longest Retry-After that is honoured, so that all waits together fit into requestTime.
	maxDelay = 8 * time.Second
	// noRetry is the delay with which a retry.Policy ends the attempts.
	noRetry time.Duration = -1
)

// Retrying returns a transport that keeps a rate limit or a brief outage from failing a download.
// It repeats a request that the server answers with 429, 500, 502, 503 or 504.
func Retrying(transport http.RoundTripper) http.RoundTripper {
	return &retry.Transport{Base: transport, Policy: func() retry.Policy { return retryPolicy{} }}
}

// retryPolicy replaces the library's policy, which reads Retry-After only with 429, and cuts a longer delay short.
type retryPolicy struct{}

// Retry returns the wait before the next attempt, or noRetry. Transport errors are not retried.
func (retryPolicy) Retry(retries int, response *http.Response, err error) (time.Duration, error) {
	if err != nil || retries == maxRetries || !isTemporary(response.StatusCode) {
		return noRetry, err
	}

	delay := retryDelay(response, retries)
	if delay > maxDelay {
		return noRetry, nil
	}
	return max(delay, 0), nil
}

// retryDelay returns the seconds in the Retry-After header, or else a delay that doubles with each retry.
func retryDelay(response *http.Response, retries int) time.Duration {
	seconds, err := strconv.ParseInt(response.Header.Get("Retry-After"), 10, 32)
	if err != nil {
		return firstDelay << retries
	}

	return time.Duration(seconds) * time.Second
}

// isTemporary reports whether a request that failed with an HTTP status may succeed later.
func isTemporary(status int) bool {
	switch status {
	case http.StatusTooManyRequests, http.StatusInternalServerError, http.StatusBadGateway,
		http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	default:
		return false
	}
}

// isDropped reports whether the server closed the connection before its response was complete.
// That can happen while the body is read, after RoundTrip has returned, so the reader of the body has to retry.
func isDropped(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)
}
