package binding

import (
	"cmp"
	"sync/atomic"
)

const (
	// maxRecent bounds the Files that are kept between requests. Those of one GitLab take about a tenth of it.
	maxRecent = 8 << 20
	// entrySize estimates a file without its text, or one decoded value with its copy.
	entrySize = 256
)

// Recent keeps Files between requests, since an edit of an instance changes few of its files. It is
// safe for concurrent use, and nil keeps nothing.
type Recent struct{ files atomic.Pointer[Files] }

// Borrow returns the Files for a request, and a function to call at its end. That forgets them all
// once they are too large.
func (r *Recent) Borrow() (files *Files, done func()) {
	files = &Files{}
	if r == nil {
		return files, func() {}
	}
	if !r.files.CompareAndSwap(nil, files) {
		files = cmp.Or(r.files.Load(), files)
	}
	return files, func() {
		if files.size.Load() > maxRecent {
			r.files.CompareAndSwap(files, nil)
		}
	}
}
