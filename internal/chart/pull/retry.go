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
	maxRetries = 3
	firstDelay = 500 * time.Millisecond
	// maxDelay is the longest Retry-After that is waited for. All waits together fit into requestTime.
	maxDelay = 8 * time.Second
)

// Retrying repeats a request that a server answers with 429, 500, 502, 503 or 504, after the time that it asks for.
type Retrying struct {
	// Transport sends the requests.
	Transport http.RoundTripper
}

// RoundTrip sends a request and returns the last answer.
func (r Retrying) RoundTrip(request *http.Request) (*http.Response, error) {
	repeatable := request.Method == http.MethodGet || request.Method == http.MethodHead
	for attempt := 0; ; attempt++ {
		response, err := r.Transport.RoundTrip(request)
		if err != nil {
			return nil, err //nolint:wrapcheck // a round tripper hands on the error of the one below it
		}

		delay := firstDelay << attempt
		if seconds, err := strconv.ParseInt(response.Header.Get("Retry-After"), 10, 32); err == nil {
			delay = time.Duration(seconds) * time.Second
		}
		if !repeatable || !isTemporary(response.StatusCode) || attempt == maxRetries || delay > maxDelay {
			return response, nil
		}

		_ = response.Body.Close()
		select {
		case <-time.After(delay):
		case <-request.Context().Done():
			return nil, fmt.Errorf("wait to retry: %w", request.Context().Err())
		}
	}
}

func isTemporary(status int) bool {
	switch status {
	case http.StatusTooManyRequests, http.StatusInternalServerError, http.StatusBadGateway,
		http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}

	return false
}

// isDropped reports whether a server closed the connection before its answer was complete.
func isDropped(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)
}
