package sandbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

var (
	// ErrBusy is a render that found no free process in time. It says nothing about the values.
	ErrBusy = errors.New("too many renders are waiting")
	// ErrTimeout is a render that was ended although the machine gave it too little processor time to be judged.
	ErrTimeout = errors.New("the render took too long")
	// ErrClosed is a render asked of a pool that was closed.
	ErrClosed = fmt.Errorf("%w: the render processes are shut down", render.ErrInterrupted)
)

// errSpent ends a render that used up its processor time.
var errSpent = errors.New("the CPU time is used up")

// shortRender is how much processor time a render may use in the process that is kept for short ones. GitLab takes less than
// half of it.
const shortRender = 2 * time.Second

// allowance is how long the renders of a namespace may take before all its work counts as long: some dozens of GitLab's in a row.
const allowance = 10 * time.Second

// secondPatience is how long a reconcile whose render turned out to be long waits for another process. It holds a worker of
// its controller meanwhile; when it comes back, its namespace is known.
const secondPatience = time.Second

// Config says how a Pool renders. All fields but Command and Now have defaults that fit.
type Config struct {
	// Command is what starts a process that calls Main: this program and an argument.
	Command []string
	// Now is the clock.
	Now func() time.Time
	// Workers is how many renders run at once; 2 if zero. Together they may take Workers times MemoryLimit, so their
	// number follows the memory there is and not the processors. One of several is kept for short renders.
	Workers int
	// MemoryLimit is what one process may use, in bytes; 512 MiB if zero.
	MemoryLimit int64
	// ProcessorTime is how much of it one render may use; 5 s if zero.
	ProcessorTime time.Duration
	// Timeout is how long one render may take however little processor time it gets, waiting not included; 30 s if zero.
	Timeout time.Duration
	// QueueLimit is how long a render of a review waits for a free process; 4 s if zero.
	QueueLimit time.Duration
}

func (c Config) withDefaults() Config {
	if c.Workers <= 0 {
		c.Workers = 2
	}
	if c.MemoryLimit <= 0 {
		c.MemoryLimit = 512 << 20
	}
	if c.ProcessorTime <= 0 {
		c.ProcessorTime = 5 * time.Second
	}
	if c.Timeout <= 0 {
		c.Timeout = 30 * time.Second
	}
	if c.QueueLimit <= 0 {
		c.QueueLimit = 4 * time.Second
	}
	return c
}

// Pool renders in processes of its own. They are handed out to namespaces in turn. It is safe for concurrent use.
type Pool struct {
	// Accounts know how long the renders of each namespace took.
	Accounts *turns.Accounts

	config Config
	turns  *turns.Queue
	tasks  sync.WaitGroup
	recent recent

	mu       sync.Mutex
	idle     []*worker
	flights  map[flightKey]*flight
	exceeded exceeded
	closed   bool
}

// New returns a pool and starts its processes in the background; the first render waits for one if it must.
func New(config Config) *Pool {
	config = config.withDefaults()
	accounts := turns.NewAccounts(allowance, config.Now)
	p := &Pool{
		Accounts: accounts, config: config, turns: turns.NewQueue(turns.Limits{Slots: config.Workers}, accounts),
		flights: map[flightKey]*flight{}, exceeded: exceeded{},
	}
	for i := range config.Workers {
		// All but the first give way to the manager and to the first.
		w := &worker{yields: i > 0}
		p.idle = append(p.idle, w)
		// A start that fails is tried again by the render that needs it.
		p.tasks.Go(func() { _ = w.start(config) })
	}
	return p
}

// Close ends all processes, and with them the renders under way, and waits until they are gone.
func (p *Pool) Close() {
	p.mu.Lock()
	p.closed = true
	for _, f := range p.flights {
		f.cancel(ErrClosed)
	}
	p.mu.Unlock()
	p.tasks.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.idle {
		w.end()
	}
}

// run renders one question, and starts over if the process is killed from outside. It does so only once, because the
// render itself may be what makes the node run out of memory.
func (p *Pool) run(ctx context.Context, q question, req render.Request, by requester) (render.Result, error) {
	defer p.Accounts.Begin(req.Release.Namespace)()

	rendered, err := p.runInTurn(ctx, q, req, by)
	if killedFromOutside(err) {
		rendered, err = p.runInTurn(ctx, q, req, by)
	}
	if killedFromOutside(err) {
		return render.Result{}, fmt.Errorf("%w: its process was killed twice, possibly because the pod or the node "+
			"is out of memory", render.ErrInterrupted)
	}
	return rendered, err
}

// runInTurn renders one question in a process of the pool, when its turn has come. What turns out not to be short starts over as
// long work: it can be ended, but not paused.
func (p *Pool) runInTurn(ctx context.Context, q question, req render.Request, by requester) (render.Result, error) {
	rendered, long, err := p.attempt(ctx, q, req, by)
	if errors.Is(err, errSpent) && !long {
		by.class, by.patience = turns.Long, by.secondPatience
		rendered, _, err = p.attempt(ctx, q, req, by)
	}
	if errors.Is(err, errSpent) {
		return render.Result{}, &render.Error{Kind: render.Limit, Text: fmt.Sprintf(
			"the templates need more than the %s of CPU time a render may use", p.config.ProcessorTime)}
	}
	return rendered, err
}

// attempt renders one question and reports whether it had the time of long work.
func (p *Pool) attempt(ctx context.Context, q question, req render.Request, by requester) (rendered render.Result, long bool, err error) {
	waiting, cancel := context.WithTimeoutCause(ctx, by.patience, ErrBusy)
	slot, err := p.turns.Take(waiting, req.Release.Namespace, by.class)
	cancel()
	if errors.Is(err, ErrBusy) {
		return render.Result{}, false, fmt.Errorf("%w: no render process was free within %s", ErrBusy, by.patience)
	} else if err != nil {
		return render.Result{}, false, fmt.Errorf("render: %w", err)
	}
	w := p.choose(q.Chart, slot.Long)
	defer p.tasks.Go(func() {
		p.restore(w)
		slot.Release()
	})
	if err := w.start(p.config); err != nil {
		return render.Result{}, false, &render.Error{Kind: render.Internal, Text: "no render process can be started", Cause: err}
	}
	limits := p.config
	if !slot.Long {
		limits.ProcessorTime = min(limits.ProcessorTime, shortRender)
	}
	took := w.process.stopwatch(p.config.Now)
	rendered, err = w.render(ctx, limits, q, func() question {
		q.Files = req.Chart.Files()
		return q
	})
	p.Accounts.Charge(req.Release.Namespace, took())
	if errors.Is(err, errSpent) {
		p.Accounts.Exhaust(req.Release.Namespace)
	}
	return rendered, slot.Long || limits.ProcessorTime == p.config.ProcessorTime, err
}

// choose takes an idle worker: for long work one that yields, else the one that knows the chart, if there is a choice. Who
// has a slot finds one.
func (p *Pool) choose(chart string, long bool) *worker {
	p.mu.Lock()
	defer p.mu.Unlock()
	best := slices.MaxFunc(p.idle, func(a, b *worker) int { return cmp.Compare(a.suits(chart, long), b.suits(chart, long)) })
	p.idle = slices.DeleteFunc(p.idle, func(w *worker) bool { return w == best })
	return best
}

// restore gives a worker back, with a new process if its own died, so that the next render meets a warm one.
func (p *Pool) restore(w *worker) {
	p.mu.Lock()
	closed := p.closed
	p.mu.Unlock()
	if !closed {
		_ = w.start(p.config)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, w)
}
