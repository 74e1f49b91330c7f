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

// renderLimit is how long one render may take.
const renderLimit = 30 * time.Second

// keptCharts is how many parsed charts stay in memory, where each takes several times the size of its files.
const keptCharts = 12

// InProcess renders in this process. It keeps the charts that it parsed for the latest renders.
type InProcess struct {
	mu sync.Mutex
	// charts end with the most recently used one.
	charts []parsedChart
}

type parsedChart struct {
	digest  string
	prepare func() (*Prepared, error)
}

// NewInProcess returns a renderer for a program that ends soon.
func NewInProcess() *InProcess { return &InProcess{} }

func (r *InProcess) prepare(c *chart.Chart) (*Prepared, error) {
	used := parsedChart{c.Digest, sync.OnceValues(func() (*Prepared, error) { return Prepare(c) })}
	r.mu.Lock()
	if i := slices.IndexFunc(r.charts, func(p parsedChart) bool { return p.digest == c.Digest }); i >= 0 {
		used = r.charts[i]
		r.charts = slices.Delete(r.charts, i, i+1)
	} else if len(r.charts) == keptCharts {
		r.charts = slices.Delete(r.charts, 0, 1)
	}
	r.charts = append(r.charts, used)
	r.mu.Unlock()
	return used.prepare()
}

// Render renders a chart.
func (r *InProcess) Render(ctx context.Context, req Request) (Result, error) {
	prepared, err := r.prepare(req.Chart)
	if err != nil {
		return Result{}, fmt.Errorf("prepare the chart: %w", err)
	}

	limited, cancel := context.WithTimeout(ctx, renderLimit)
	defer cancel()
	release, err := prepared.Render(limited, req)
	if errors.Is(limited.Err(), context.DeadlineExceeded) && err != nil {
		return Result{}, &Error{Kind: Canceled, Text: fmt.Sprintf("timed out after %s", renderLimit), Cause: err}
	}
	if err != nil {
		return Result{}, fmt.Errorf("render: %w", err)
	}

	return release, nil
}

// Probe is Prepared.Probe for the chart of the request.
func (r *InProcess) Probe(ctx context.Context, req Request) (string, error) {
	prepared, err := r.prepare(req.Chart)
	if err != nil {
		return "", fmt.Errorf("prepare the chart: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, renderLimit)
	defer cancel()
	return prepared.Probe(ctx, req)
}
