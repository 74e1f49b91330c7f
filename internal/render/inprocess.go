package render

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

const (
	// renderTimeout is how long one render may take.
	renderTimeout = 30 * time.Second
	// maxCachedCharts is how many parsed charts stay in memory. Each takes several times the size of its files.
	maxCachedCharts = 12
)

// InProcess renders Helm charts in the current process, without the isolation of package sandbox.
// It caches the most recently used charts in parsed form, and is safe for concurrent use.
type InProcess struct {
	mu sync.Mutex
	// charts is ordered from least to most recently used.
	charts []cachedChart
}

type cachedChart struct {
	digest string
	// prepare parses the chart on its first call, and returns the same result afterwards.
	prepare func() (*Prepared, error)
}

// NewInProcess returns a renderer for a short-lived program, such as the CLI.
func NewInProcess() *InProcess { return &InProcess{} }

// Render renders the chart of the request. A timeout is reported as an *Error of kind Canceled.
func (r *InProcess) Render(ctx context.Context, req Request) (Result, error) {
	prepared, err := r.cacheEntry(req.Chart).prepare()
	if err != nil {
		return Result{}, fmt.Errorf("prepare the chart: %w", err)
	}

	ctx, cancel := context.WithTimeout(ctx, renderTimeout)
	defer cancel()

	result, err := prepared.Render(ctx, req)
	if err != nil {
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return Result{}, &Error{Kind: Canceled, Text: fmt.Sprintf("timed out after %s", renderTimeout), Cause: err}
		}
		return Result{}, fmt.Errorf("render: %w", err)
	}

	return result, nil
}

// Probe returns a digest of the chart's output for the request. See Prepared.Probe.
func (r *InProcess) Probe(ctx context.Context, req Request) (string, error) {
	prepared, err := r.cacheEntry(req.Chart).prepare()
	if err != nil {
		return "", fmt.Errorf("prepare the chart: %w", err)
	}

	ctx, cancel := context.WithTimeout(ctx, renderTimeout)
	defer cancel()

	return prepared.Probe(ctx, req)
}

// cacheEntry finds or adds the entry for a chart, and marks it as the most recently used.
// Parsing is left to the caller, so that a large chart does not hold the lock.
func (r *InProcess) cacheEntry(c *chart.Chart) cachedChart {
	r.mu.Lock()
	defer r.mu.Unlock()

	i := slices.IndexFunc(r.charts, func(entry cachedChart) bool { return entry.digest == c.Digest })
	if i >= 0 {
		entry := r.charts[i]
		r.charts = slices.Delete(r.charts, i, i+1)
		r.charts = append(r.charts, entry)
		return entry
	}

	if len(r.charts) == maxCachedCharts {
		r.charts = slices.Delete(r.charts, 0, 1)
	}

	entry := cachedChart{
		digest:  c.Digest,
		prepare: sync.OnceValues(func() (*Prepared, error) { return Prepare(c) }),
	}
	r.charts = append(r.charts, entry)
	return entry
}
