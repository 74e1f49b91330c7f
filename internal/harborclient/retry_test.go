package harborclient_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

const requestTimeout = 30 * time.Second

func TestAReadWaitsAsLongAsRetryAfterAsks(t *testing.T) {
	const now = "Mon, 02 Jan 2006 15:04:05 GMT"

	tests := []struct {
		name       string
		status     int
		retryAfter string
		isCommand  bool
		timeLeft   time.Duration
		wantWait   time.Duration
		// wantPassedOn is the pause in the error, if the read leaves the wait to its caller.
		wantPassedOn time.Duration
	}{
		{name: "seconds", status: 429, retryAfter: "2", wantWait: 2 * time.Second},
		{name: "a date", status: 503, retryAfter: "Mon, 02 Jan 2006 15:04:06 GMT", wantWait: time.Second},
		{name: "no header", status: 429, wantWait: 200 * time.Millisecond},
		{name: "an invalid header", status: 429, retryAfter: "-3", wantWait: 200 * time.Millisecond},
		{name: "a command waits long", status: 429, retryAfter: "60", isCommand: true, wantWait: time.Minute},
		{name: "the operator frees its worker", status: 429, retryAfter: "3", wantPassedOn: 3 * time.Second},
		{name: "a day is cut short", status: 429, retryAfter: "86400", wantPassedOn: 5 * time.Minute},
		{
			name:         "a near deadline is not used up",
			status:       429,
			retryAfter:   "2",
			timeLeft:     3 * time.Second,
			wantPassedOn: 2 * time.Second,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var requests atomic.Int64
				client := dialHandler(t, tt.isCommand, func(w http.ResponseWriter, _ *http.Request) {
					if requests.Add(1) == 1 {
						w.Header().Set("Date", now)
						w.Header().Set("Retry-After", tt.retryAfter)
						w.WriteHeader(tt.status)
					}
				})
				ctx := t.Context()
				if tt.timeLeft > 0 {
					var cancel context.CancelFunc
					ctx, cancel = context.WithTimeout(ctx, tt.timeLeft)
					defer cancel()
				}

				start := time.Now()
				err := client.Get(ctx, "/labels/1", &named{})

				if got := time.Since(start); got != tt.wantWait {
					t.Errorf("waited %s, want %s", got, tt.wantWait)
				}
				if got := harborclient.RetryAfter(err); got != tt.wantPassedOn {
					t.Errorf("RetryAfter(%v) = %s, want %s", err, got, tt.wantPassedOn)
				}
			})
		})
	}
}

// dialHandler returns a client that calls a handler without a network, so that synctest can run the clock.
func dialHandler(t *testing.T, isCommand bool, handler http.HandlerFunc) *harborclient.Client {
	t.Helper()

	return dial(t, "http://harbor.invalid", "secret", func(options *harborclient.Options) {
		options.Transport = handlerTransport(handler)
		options.Timeout = requestTimeout
		if isCommand {
			options.Session = harborclient.NewSession(time.Now)
		}
	})
}

type handlerTransport http.HandlerFunc

func (h handlerTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder()
	h(response, request)
	if err := request.Context().Err(); err != nil {
		return nil, err
	}
	return response.Result(), nil
}
