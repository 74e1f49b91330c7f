package operator

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

const (
	// quietPeriod is how long a stopping pod must get no request before it closes its idle connections.
	quietPeriod = 2 * time.Second
	// drainLimit ends the drain of a pod that still gets new connections. It is as long as the longest check.
	drainLimit = 8 * time.Second
	// drainPollInterval is how often a stopping pod checks whether it has drained.
	drainPollInterval = 50 * time.Millisecond
)

// drain moves the API server's connections away from a pod that is stopping.
//
// An open connection still reaches a pod that has left its Service. If the pod closed that connection, a request that
// the API server sends at the same moment would fail. So the pod goes on answering, and each answer asks the API server
// to close the connection.
type drain struct {
	// terminating is closed when the process is asked to stop.
	terminating <-chan struct{}
	// quietPeriod is how long a request still counts as recent after its answer.
	quietPeriod time.Duration
	// recentRequests counts the requests that are under way or were answered within quietPeriod.
	recentRequests atomic.Int64
}

// newDrain returns a drain that begins when terminating is closed.
// A manager in a test has no Service and no other replica, so it only waits for the requests under way.
func newDrain(terminating <-chan struct{}, inTest bool) *drain {
	if inTest {
		return &drain{terminating: terminating}
	}
	return &drain{terminating: terminating, quietPeriod: quietPeriod}
}

// track counts the requests of a handler, and ends their connections once the pod is stopping.
func (d *drain) track(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		d.recentRequests.Add(1)
		defer time.AfterFunc(d.quietPeriod, func() { d.recentRequests.Add(-1) })

		select {
		case <-d.terminating:
			w.Header().Set("Connection", "close")
		default:
		}
		next.ServeHTTP(w, r)
	})
}

// outlast returns a context with the values of parent that ends when the drain is over.
func (d *drain) outlast(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))

	isQuiet := func(context.Context) (bool, error) { return d.recentRequests.Load() == 0, nil }

	go func() {
		defer cancel()
		select {
		case <-d.terminating:
			// The only error is the timeout, after which the manager has to stop too.
			_ = wait.PollUntilContextTimeout(ctx, drainPollInterval, drainLimit, true, isQuiet)
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}
