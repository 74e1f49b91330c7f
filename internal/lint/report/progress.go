package report

import (
	"io"
	"sync"
	"time"
)

// eraseLine is the ANSI sequence that moves the cursor to the start of the line and clears the line.
const eraseLine = "\r\x1b[K"

// ProgressInterval is the time between the Ticks of a Progress.
const ProgressInterval = 2 * time.Second

// Progress shows a status line such as "checked 7 of 50 resources" and updates it in place.
// All other output for the terminal must go through Write, so that it does not mix with the status line.
// Progress is safe for concurrent use.
type Progress struct {
	// Terminal receives the status line and the text passed to Write.
	Terminal io.Writer
	// Ticks limits the updates to one per tick. A run that ends before the first tick shows no progress.
	Ticks <-chan time.Time

	// mu guards the fields below and the writes to Terminal.
	mu          sync.Mutex
	checked     int
	lineVisible bool
}

// Step counts one checked resource out of total, and updates the status line if a tick is due.
func (p *Progress) Step(total int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.checked++

	select {
	case <-p.Ticks:
		printf(p.Terminal, "%schecked %d of %d resources", eraseLine, p.checked, total)
		p.lineVisible = true
	default:
	}
}

// ShowElapsed shows a status line such as "checking release shop (4s)" until stop is called.
// It is for work that has no steps to count.
func (p *Progress) ShowElapsed(activity string) (stop func()) {
	stopped := make(chan struct{})
	var updates sync.WaitGroup
	updates.Go(func() {
		for elapsed := ProgressInterval; ; elapsed += ProgressInterval {
			select {
			case <-stopped:
				return
			case <-p.Ticks:
				p.showActivity(activity, elapsed)
			}
		}
	})

	return func() {
		close(stopped)
		updates.Wait()
	}
}

func (p *Progress) showActivity(activity string, elapsed time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	printf(p.Terminal, "%s%s (%s)", eraseLine, activity, elapsed)
	p.lineVisible = true
}

// Write erases the status line and writes text to the terminal. Pass empty text to only erase the line.
func (p *Progress) Write(text []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.lineVisible {
		printf(p.Terminal, eraseLine)
		p.lineVisible = false
	}

	return p.Terminal.Write(text) //nolint:wrapcheck // Progress is a transparent wrapper around the writer.
}
