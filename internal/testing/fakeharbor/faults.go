package fakeharbor

import (
	"io"
	"net/http"
	"slices"
	"strings"
)

// Fault is what happens to one request.
type Fault struct {
	// Method and Path choose the requests: Path is how the path ends, without the prefix. Empty ones mean any.
	Method, Path string
	// Times is how many are hit; 0 is all.
	Times int
	// Status is answered; 0 closes the connection without an answer.
	Status int
	// Proxy answers in place of Harbor, as an ingress does: with Body and no error in Harbor's form.
	Proxy bool
	Body  string
	// After lets the request take effect first.
	After bool
	// RetryAfter is sent as the header Retry-After, unless it is empty.
	RetryAfter string
}

// Fail lets requests fail from now on.
func (h *Harbor) Fail(f Fault) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.faults = append(h.faults, &f)
}

// Heal takes all faults back.
func (h *Harbor) Heal() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.faults = nil
}

func (h *Harbor) hit(method, at string) *Fault {
	for i, f := range h.faults {
		if f.Method != "" && f.Method != method || !strings.HasSuffix(at, f.Path) {
			continue
		}
		if f.Times == 1 {
			h.faults = slices.Delete(h.faults, i, i+1)
		} else if f.Times > 1 {
			f.Times--
		}
		return f
	}
	return nil
}

func fail(w http.ResponseWriter, f *Fault) {
	if f.Status == 0 {
		panic(http.ErrAbortHandler)
	}
	if f.RetryAfter != "" {
		w.Header().Set("Retry-After", f.RetryAfter)
	}
	if f.Proxy {
		w.WriteHeader(f.Status)
		_, _ = io.WriteString(w, f.Body)
		return
	}
	refuse(w, f.Status, "a fault of the test")
}
