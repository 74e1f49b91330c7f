package sandbox

import (
	"errors"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// recentSize bounds the kept renders, as render.Result.Size estimates them. That is about a dozen of GitLab's.
const recentSize = 32 << 20

// recent keeps the last renders of admission requests, so that a dry run, the apply after it and
// the next update share them. It also keeps what a chart refused: Flux repeats a refused dry run at
// each interval, and locating its cause takes many renders. Reconciles never read it: what they
// apply may need fresh random values.
type recent struct {
	mu sync.Mutex
	// renders are in the order of their last use, the latest last.
	renders []keptRender
	size    int
}

type keptRender struct {
	digest string
	result render.Result
	// failure is set in place of a result.
	failure *render.Error
	size    int
}

// outcome returns a copy of the result or of the failure.
func (k keptRender) outcome() (render.Result, error) {
	if k.failure != nil {
		failure := *k.failure
		return render.Result{}, &failure
	}
	return k.result.DeepCopy(), nil
}

func (r *recent) get(digest string) (keptRender, bool) {
	r.mu.Lock()
	i := r.index(digest)
	if i < 0 {
		r.mu.Unlock()
		return keptRender{}, false
	}
	kept := r.renders[i]
	r.renders = append(slices.Delete(r.renders, i, i+1), kept)
	r.mu.Unlock()
	return kept, true
}

func (r *recent) put(digest string, result render.Result) {
	kept := keptRender{digest: digest, size: max(result.Size(), recentSize/1000)}
	if kept.size > recentSize/4 {
		return
	}
	kept.result = result.DeepCopy()
	r.add(kept)
}

// putFailure keeps an error that follows from the chart and the values alone.
func (r *recent) putFailure(digest string, err error) {
	failed, ok := errors.AsType[*render.Error](err)
	if !ok || (failed.Kind != render.Failed && failed.Kind != render.Template && failed.Kind != render.Values) ||
		len(failed.Text) > recentSize/1000 {
		return
	}
	failure := *failed
	r.add(keptRender{digest: digest, failure: &failure, size: recentSize / 1000})
}

func (r *recent) add(kept keptRender) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.index(kept.digest) >= 0 {
		return
	}
	for r.size += kept.size; r.size > recentSize; r.renders = slices.Delete(r.renders, 0, 1) {
		r.size -= r.renders[0].size
	}
	r.renders = append(r.renders, kept)
}

func (r *recent) index(digest string) int {
	return slices.IndexFunc(r.renders, func(kept keptRender) bool { return kept.digest == digest })
}
