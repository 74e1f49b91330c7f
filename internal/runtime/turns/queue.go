package turns

import (
	"context"
	"fmt"
)

// Queue lets goroutines wait for their turn. It is safe for concurrent use.
type Queue struct {
	line *Line[*Slot]
}

// Slot is the right to run. It is held until Release.
type Slot struct {
	// Long says that the work counts as long: it, or what its namespace did lately.
	Long bool

	queue *Queue
	ready chan struct{}
}

// NewQueue returns a queue with all its slots free.
func NewQueue(limits Limits, accounts *Accounts) *Queue {
	return &Queue{line: NewLine[*Slot](limits, accounts)}
}

// Take waits for a slot. When ctx ends first it leaves the line and returns the cause.
func (q *Queue) Take(ctx context.Context, namespace string, class Class) (*Slot, error) {
	slot := &Slot{queue: q, ready: make(chan struct{})}
	q.line.Add(namespace, class, slot)
	q.serve()
	select {
	case <-slot.ready:
		return slot, nil
	case <-ctx.Done():
	}
	if !q.line.Remove(namespace, slot) {
		// Its turn came at this very moment.
		<-slot.ready
		slot.Release()
	}
	return nil, fmt.Errorf("wait for a turn: %w", context.Cause(ctx))
}

// Release gives the slot to whoever is next.
func (s *Slot) Release() {
	s.queue.line.Done(s)
	s.queue.serve()
}

// serve starts everything whose turn it is.
func (q *Queue) serve() {
	for {
		slot, long, ok := q.line.Next()
		if !ok {
			return
		}
		slot.Long = long
		close(slot.ready)
	}
}
