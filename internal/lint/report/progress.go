package report

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// eraseLine is the ANSI sequence that moves the cursor to the start of the line and clears the line.
const eraseLine = "\r\x1b[K"

// ProgressInterval is the time between the Ticks of a Progress.
const ProgressInterval = 2 * time.Second

// Progress shows a status line such as "checking resources: 7 of 50 (4s)" and updates it in place.
// All other output for the terminal must go through Write, so that it does not mix with the status line.
// Progress is safe for concurrent use.
type Progress struct {
	// Terminal receives the status line and the text passed to Write.
	Terminal io.Writer
	// Ticks limits the updates to one per tick. A run that ends before the first tick shows no progress.
	Ticks <-chan time.Time

	// mu guards the fields below and the writes to Terminal.
	mu          sync.Mutex
	done        int
	total       int
	lineVisible bool
}

// Show updates the status line of an activity at each tick. The returned function stops that and erases the line.
func (p *Progress) Show(activity string) (stop func()) {
	stopped := make(chan struct{})
	var updates sync.WaitGroup
	updates.Go(func() {
		for elapsed := ProgressInterval; ; elapsed += ProgressInterval {
			select {
			case <-stopped:
				return
			case <-p.Ticks:
				p.showLine(activity, elapsed)
			}
		}
	})

	return sync.OnceFunc(func() {
		close(stopped)
		updates.Wait()
		printf(p, "")
	})
}

// Step counts one finished item out of total. Without steps, the status line shows only the elapsed time.
func (p *Progress) Step(total int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.done++
	p.total = total
}

func (p *Progress) showLine(activity string, elapsed time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	// After the last step, the command is at work that has no count.
	count := ""
	if p.done < p.total {
		count = fmt.Sprintf(": %d of %d", p.done, p.total)
	}

	printf(p.Terminal, "%s%s%s (%s)", eraseLine, activity, count, elapsed)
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
