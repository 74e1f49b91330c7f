package sandbox

import (
	"context"
	"time"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// patience is how long a reconcile waits for a free process.
const patience = time.Minute

// requester says how somebody waits for a render and what is wanted of it.
type requester struct {
	class    turns.Class
	patience time.Duration
	// secondPatience is its patience once it is known that the render takes long.
	secondPatience time.Duration
	// reuses says that an earlier render of the same request will do.
	reuses bool
}

// Reconciles renders for those who apply the result. They wait for up to a minute, behind the reviews.
type Reconciles struct{ pool *Pool }

// ForReconciles returns the renderer for those who apply the result.
func (p *Pool) ForReconciles() Reconciles { return Reconciles{p} }

// Render renders as Pool.Render does.
func (r Reconciles) Render(ctx context.Context, req render.Request) (render.Result, error) {
	return r.pool.render(ctx, req, requester{class: turns.Normal, patience: patience, secondPatience: secondPatience})
}

// Reviews renders for admission requests, which go before reconciles and wait only briefly.
type Reviews struct{ pool *Pool }

// ForReviews returns the renderer for admission requests.
func (p *Pool) ForReviews() Reviews { return Reviews{p} }

// Render renders as Pool.Render does, or repeats a recent render of the same request.
func (r Reviews) Render(ctx context.Context, req render.Request) (render.Result, error) {
	wait := r.pool.config.QueueLimit
	return r.pool.render(ctx, req, requester{class: turns.Urgent, patience: wait, secondPatience: wait, reuses: true})
}

// Render renders as render.Render does. The error is a *render.Error, ErrBusy, ErrTimeout or render.ErrInterrupted. A render that
// passes its bound of memory or of processor time is an Error of kind Limit, and one that ctx ends an Error of kind
// Canceled. Requests that are equal and under way at the same time share one render; each caller gets a release of its
// own. A request that passed a limit fails again without a render until a growing pause is over.
func (p *Pool) Render(ctx context.Context, req render.Request) (render.Result, error) {
	return p.render(ctx, req, requester{class: turns.Urgent, patience: p.config.QueueLimit, secondPatience: p.config.QueueLimit})
}

func (p *Pool) render(ctx context.Context, req render.Request, by requester) (render.Result, error) {
	if req.Chart == nil {
		return render.Result{}, &render.Error{Kind: render.Input, Text: "there is no chart to render"}
	}
	q, err := ask(req)
	if err != nil {
		return render.Result{}, err
	}
	digest, err := q.digest()
	if err != nil {
		return render.Result{}, err
	}
	if by.reuses {
		if kept, ok := p.recent.get(digest); ok {
			return kept.outcome()
		}
	}
	f, err := p.join(ctx, flightKey{digest, by}, func(ctx context.Context) (render.Result, error) {
		rendered, err := p.run(ctx, q, req, by)
		if err == nil && by.reuses {
			p.recent.put(digest, rendered)
		} else if by.reuses {
			p.recent.putFailure(digest, err)
		}
		return rendered, err
	})
	if err != nil {
		return render.Result{}, err
	}
	defer p.leave(f)
	select {
	case <-ctx.Done():
		return render.Result{}, &render.Error{Kind: render.Canceled, Text: "the render was stopped before it was through", Cause: context.Cause(ctx)}
	case <-f.done:
	}
	return f.result()
}
