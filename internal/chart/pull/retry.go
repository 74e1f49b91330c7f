package pull

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"syscall"
	"time"
)

const (
	// maxRetries is how often a request is repeated after its first attempt.
	maxRetries = 3
	// firstDelay is the wait before the first retry, unless the server sends Retry-After.
	firstDelay = 500 * time.Millisecond
	// maxDelay is the longest Retry-After that is honoured, so that all waits together fit into requestTime.
	maxDelay = 8 * time.Second
)

// Retrying is an http.RoundTripper that keeps a rate limit or a brief outage from failing a download.
// It repeats a GET or HEAD request that the server answers with 429, 500, 502, 503 or 504.
type Retrying struct {
	// Transport sends each attempt.
	Transport http.RoundTripper
}

// RoundTrip sends a request, retries it if necessary, and returns the last response. Transport errors are not retried.
func (r Retrying) RoundTrip(request *http.Request) (*http.Response, error) {
	isRepeatable := request.Method == http.MethodGet || request.Method == http.MethodHead

	for retries := 0; ; retries++ {
		response, err := r.Transport.RoundTrip(request)
		if err != nil {
			return nil, err //nolint:wrapcheck // a RoundTripper passes on the error of the transport that it wraps
		}
		if !isRepeatable || !isTemporary(response.StatusCode) {
			return response, nil
		}

		delay := retryDelay(response, retries)
		if retries == maxRetries || delay > maxDelay {
			return response, nil
		}

		_ = response.Body.Close() // The response is discarded, so an error does not matter.
		select {
		case <-time.After(delay):
		case <-request.Context().Done():
			return nil, fmt.Errorf("wait to retry: %w", request.Context().Err())
		}
	}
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
