package sandbox

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// worker is a place in the pool and the process that fills it. It belongs to one render at a time.
type worker struct {
	// starting lets the first render wait for the start that the pool began ahead of it.
	starting sync.Mutex
	process  *process
	// chart is the digest of the chart it rendered last; it has that one parsed.
	chart string
	// yields says that its process gives way to others where the processors are busy.
	yields bool
}

// suits says how well a worker fits a render, in points.
func (w *worker) suits(chart string, long bool) int {
	points := 0
	if w.yields == long {
		points += 2
	}
	if w.chart == chart {
		points++
	}
	return points
}

// start sees to it that the worker has a process.
func (w *worker) start(config Config) error {
	w.starting.Lock()
	defer w.starting.Unlock()
	if w.process != nil {
		if w.process.alive() {
			return nil
		}
		_ = w.process.wait()
		w.process, w.chart = nil, ""
	}
	process, err := start(config.Command, setup{Memory: config.MemoryLimit, Yields: w.yields})
	if err != nil {
		return err
	}
	w.process = process
	return nil
}

// end ends the worker's process, if it has one.
func (w *worker) end() {
	if w.process != nil {
		w.process.kill()
		_ = w.process.wait()
	}
}

// render puts a question to the process within the limits of the pool. An earlier render, possibly another tenant's, can leave
// the process at its memory limit, so running out of memory counts only in a new process.
func (w *worker) render(ctx context.Context, config Config, q question, withChart func() question) (render.Result, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, config.Timeout, ErrTimeout)
	defer cancel()
	used := w.chart != ""
	rendered, err := w.renderOnce(ctx, config, q, withChart)
	if death, died := errors.AsType[*DeathError](err); !used || !died || !death.lacksMemory(config.MemoryLimit) {
		return rendered, err
	}
	if err := w.start(config); err != nil {
		return render.Result{}, &render.Error{Kind: render.Internal, Text: "no render process can be started", Cause: err}
	}
	return w.renderOnce(ctx, config, q, withChart)
}

// renderOnce returns errSpent where the processor time was not enough. The process is gone when it failed to answer.
func (w *worker) renderOnce(ctx context.Context, config Config, q question, withChart func() question) (render.Result, error) {
	ctx, stop := w.process.withProcessorTime(ctx, config.ProcessorTime)
	defer stop()
	rendered, err := w.process.ask(ctx, q, withChart)
	if _, answered := errors.AsType[*render.Error](err); answered || err == nil {
		w.chart = q.Chart
		return rendered, err
	}
	death := w.process.wait()
	cause := context.Cause(ctx)
	switch {
	case death.lacksMemory(config.MemoryLimit):
		// Also when its time ran out meanwhile: a dying runtime may take long to say its last words.
		return render.Result{}, w.process.explain(death, config.MemoryLimit)
	case errors.Is(cause, errSpent):
		return render.Result{}, errSpent
	case errors.Is(cause, ErrTimeout):
		return render.Result{}, fmt.Errorf("%w: it was ended after %s", ErrTimeout, config.Timeout)
	case cause != nil:
		return render.Result{}, fmt.Errorf("rendering: %w", cause)
	case errors.Is(err, errNoFrame):
		return render.Result{}, &render.Error{Kind: render.Internal, Text: "invalid answer from the render process", Cause: death}
	}
	return render.Result{}, w.process.explain(death, config.MemoryLimit)
}
