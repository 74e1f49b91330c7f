package sandbox

import (
	"errors"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// The sizes are in bytes, as render.Result.Size estimates them.
const (
	// recentSize is the capacity of the cache. It holds about a dozen renders of GitLab's chart.
	recentSize = 32 << 20
	// minEntrySize is the least that an entry counts for, which limits the number of entries.
	minEntrySize = recentSize / 1000
	// maxEntrySize keeps a single render from evicting most of the cache.
	maxEntrySize = recentSize / 4
)

// recent is an LRU cache of the renders for admission requests. It lets a dry run, the apply that follows and
// the next update share one render. Reconciles never read it, because the objects that they apply may need fresh
// random values.
//
// Chart errors are cached too: Flux repeats a refused dry run at every interval, and locating the cause of an
// error takes many renders.
type recent struct {
	mu sync.Mutex
	// entries is ordered from least to most recently used.
	entries []cachedRender
	// size is the sum of the entries' sizes.
	size int
}

// cachedRender is the result or the error of one render.
type cachedRender struct {
	// digest identifies the render request.
	digest string
	result render.Result
	// failure is set instead of result if the render failed.
	failure *render.Error
	size    int
}

// outcome returns a copy of the result or of the error, which the caller may modify.
func (c cachedRender) outcome() (render.Result, error) {
	if c.failure != nil {
		failure := *c.failure
		return render.Result{}, &failure
	}
	return c.result.DeepCopy(), nil
}

// get returns the entry for a request, and marks it as the most recently used.
func (r *recent) get(digest string) (cachedRender, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	i := r.indexOf(digest)
	if i < 0 {
		return cachedRender{}, false
	}

	entry := r.entries[i]
	r.entries = slices.Delete(r.entries, i, i+1)
	r.entries = append(r.entries, entry)
	return entry, true
}

// put caches a copy of a successful render, unless it is too large.
func (r *recent) put(digest string, result render.Result) {
	size := max(result.Size(), minEntrySize)
	if size > maxEntrySize {
		return
	}
	r.add(cachedRender{digest: digest, result: result.DeepCopy(), size: size})
}

// putFailure caches an error that depends only on the chart and its values.
// Other errors, such as a timeout, may not occur again.
func (r *recent) putFailure(digest string, err error) {
	renderErr, ok := errors.AsType[*render.Error](err)
	if !ok {
		return
	}

	kind := renderErr.Kind
	isRepeatable := kind == render.Failed || kind == render.Template || kind == render.Values
	if !isRepeatable || len(renderErr.Text) > minEntrySize {
		return
	}

	failure := *renderErr
	r.add(cachedRender{digest: digest, failure: &failure, size: minEntrySize})
}

// add inserts an entry unless its request is already cached, and evicts the oldest entries to make room.
func (r *recent) add(entry cachedRender) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.indexOf(entry.digest) >= 0 {
		return
	}

	for r.size+entry.size > recentSize {
		r.size -= r.entries[0].size
		r.entries = slices.Delete(r.entries, 0, 1)
	}

	r.size += entry.size
	r.entries = append(r.entries, entry)
}

// indexOf returns the position of an entry, or -1. The caller must hold r.mu.
func (r *recent) indexOf(digest string) int {
	return slices.IndexFunc(r.entries, func(entry cachedRender) bool { return entry.digest == digest })
}
