package sandbox

import (
	"context"
	"time"

	"golang.org/x/sys/unix"
)

// shortestLook keeps the parent from looking at the clock of a process all the time when a render is about to end.
const shortestLook = 10 * time.Millisecond

// withProcessorTime returns a context that ends with errSpent when the process has used this much processor time from now
// on. A limit of the process itself would count everything it ever rendered. Where the system does not tell the time of
// another process, the context ends with ctx alone.
func (p *process) withProcessorTime(ctx context.Context, limit time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := func() { cancel(nil) }
	before, known := p.processorTime()
	if !known {
		return ctx, stop
	}
	go func() {
		for left := limit; left > 0; {
			look := time.NewTimer(max(left/processors, shortestLook))
			select {
			case <-ctx.Done():
				look.Stop()
				return
			case <-look.C:
			}
			used, known := p.processorTime()
			if !known {
				return
			}
			left = limit - (used - before)
		}
		cancel(errSpent)
	}()
	return ctx, stop
}

// stopwatch returns what tells how long the process has worked since. Time in which it waited for a processor does not count: on a
// busy machine a few ordinary renders would else send a namespace to the process that yields, where its reviews run out of time.
func (p *process) stopwatch(now func() time.Time) func() time.Duration {
	begun := now()
	before, known := p.processorTime()
	return func() time.Duration {
		passed := now().Sub(begun)
		if used, alive := p.processorTime(); known && alive {
			return min(passed, used-before)
		}
		return passed
	}
}

// processorTime returns how much processor time the process has used. It is not known when the process is gone, and on
// systems other than Linux.
func (p *process) processorTime() (time.Duration, bool) {
	// The clock of a process, as clock_getcpuclockid(3) composes its number.
	const ofProcess = 2
	var at unix.Timespec
	if err := unix.ClockGettime(int32(^p.command.Process.Pid<<3|ofProcess), &at); err != nil { //nolint:gosec // a process id has 22 bits
		return 0, false
	}
	return time.Duration(at.Nano()), true
}

// ProcessorTime returns how much the living processes of an idle pool have used.
func (p *Pool) ProcessorTime() (total time.Duration) {
	p.tasks.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.idle {
		if w.process != nil {
			used, _ := w.process.processorTime()
			total += used
		}
	}
	return total
}
