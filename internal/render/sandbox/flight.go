package sandbox

import (
	"context"
	"errors"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// flight is a render under way and those who wait for it. It goes on as long as one of them does.
type flight struct {
	key     flightKey
	waiting int
	// shared says that several callers get the release.
	shared bool
	cancel context.CancelCauseFunc
	// done is closed when release and err are final, and nobody can join any more.
	done    chan struct{}
	release render.Result
	err     error
}

// flightKey tells requests apart that cannot share a render.
type flightKey struct {
	digest string
	// by keeps a reconcile from inheriting the short wait of an admission request, and the reverse.
	by requester
}

// errDeserted ends a flight that nobody waits for any more.
var errDeserted = errors.New("nobody waits for this render")

// join returns the flight of a request, starting it with run if there is none. Whoever joins has to leave.
func (p *Pool) join(ctx context.Context, key flightKey, run func(context.Context) (render.Result, error)) (*flight, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, ErrClosed
	}
	if f, ok := p.flights[key]; ok {
		f.waiting++
		f.shared = true
		return f, nil
	}
	if err := p.exceeded.recall(key.digest, p.config.Now()); err != nil {
		return nil, err
	}
	// The render outlives the caller who happened to come first.
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	f := &flight{key: key, waiting: 1, cancel: cancel, done: make(chan struct{})}
	p.flights[key] = f
	p.tasks.Go(func() {
		f.release, f.err = run(ctx)
		p.finish(f)
		close(f.done)
	})
	return f, nil
}

// finish lets later requests start over: a flight is shared only while it is under way.
func (p *Pool) finish(f *flight) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.forget(f)
	if failed, ok := errors.AsType[*render.Error](f.err); ok && failed.Kind == render.Limit {
		p.exceeded.remember(f.key.digest, failed, p.config.Now())
	}
}

// result returns what a caller gets of a flight that is done: a release of its own.
func (f *flight) result() (render.Result, error) {
	if f.err == nil && f.shared {
		return f.release.DeepCopy(), nil
	}
	return f.release, f.err
}

// leave ends a flight that nobody waits for any more.
func (p *Pool) leave(f *flight) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if f.waiting--; f.waiting == 0 {
		p.forget(f)
		f.cancel(errDeserted)
	}
}

// forget takes a flight out of those that can be joined. The caller holds the lock.
func (p *Pool) forget(f *flight) {
	if p.flights[f.key] == f {
		delete(p.flights, f.key)
	}
}
