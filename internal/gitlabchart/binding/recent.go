package binding

import "sync/atomic"

// maxRecentBytes limits the cache that is kept between requests. One GitLab instance needs about a tenth of it.
const maxRecentBytes = 8 << 20

// Recent shares a cache of parsed configuration files between requests. An edit of a GitLab instance changes few of
// its files, so the next request can reuse most of the work.
//
// Recent is safe for concurrent use. The zero value is ready to use, and a nil *Recent shares nothing.
type Recent struct {
	files atomic.Pointer[Files]
}

// Borrow returns the cache for one request. The caller must call done when the request ends, which discards the
// whole cache if it has grown too large.
func (r *Recent) Borrow() (files *Files, done func()) {
	if r == nil {
		return &Files{}, func() {}
	}

	files = r.loadOrCreate()
	return files, func() { r.discardIfTooLarge(files) }
}

// loadOrCreate returns the shared cache, and creates it if there is none.
func (r *Recent) loadOrCreate() *Files {
	empty := &Files{}
	if r.files.CompareAndSwap(nil, empty) {
		return empty
	}
	if shared := r.files.Load(); shared != nil {
		return shared
	}

	// Another request has just discarded the shared cache, so this request uses its own.
	return empty
}

// discardIfTooLarge stops sharing a cache that exceeds the limit. Running requests can keep using it.
func (r *Recent) discardIfTooLarge(files *Files) {
	if files.estimatedBytes.Load() > maxRecentBytes {
		r.files.CompareAndSwap(files, nil)
	}
}
