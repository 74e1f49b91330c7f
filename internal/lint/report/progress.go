package report

import (
	"io"
	"sync"
	"time"
)

// eraseLine moves the cursor to the start of the line and clears it.
const eraseLine = "\r\x1b[K"

// Progress shows how many resources are checked, in a line that is overwritten. Other text for the
// terminal must go through Write.
type Progress struct {
	Terminal io.Writer
	// Ticks limit how soon and how often the line is written.
	Ticks <-chan time.Time

	mu    sync.Mutex
	done  int
	shown bool
}

// Step counts one resource.
func (p *Progress) Step(total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done++
	select {
	case <-p.Ticks:
		printf(p.Terminal, "%schecked %d of %d resources", eraseLine, p.done, total)
		p.shown = true
	default:
	}
}

// Write replaces the line with a text, which may be empty.
func (p *Progress) Write(text []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown {
		printf(p.Terminal, eraseLine)
		p.shown = false
	}
	return p.Terminal.Write(text) //nolint:wrapcheck // it stands for the writer
}
