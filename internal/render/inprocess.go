package render

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// renderLimit is how long one render may take.
const renderLimit = 30 * time.Second

// InProcess renders in this process. It parses each chart once.
type InProcess struct {
	mu     sync.Mutex
	charts map[string]func() (*Prepared, error)
}

// NewInProcess returns a renderer for a program that ends soon.
func NewInProcess() *InProcess { return &InProcess{charts: map[string]func() (*Prepared, error){}} }

func (r *InProcess) prepare(c *chart.Chart) (*Prepared, error) {
	r.mu.Lock()
	prepare, ok := r.charts[c.Digest]
	if !ok {
		prepare = sync.OnceValues(func() (*Prepared, error) { return Prepare(c) })
		r.charts[c.Digest] = prepare
	}
	r.mu.Unlock()
	return prepare()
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
