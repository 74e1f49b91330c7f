package turns

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
)

func TestAShortRequestPassesTheBacklogOfAnotherNamespace(t *testing.T) {
	q := NewQueue(Limits{Slots: 2}, nil)
	first, err := q.Take(t.Context(), "busy", Long)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var backlog sync.WaitGroup
	for range 100 {
		backlog.Go(func() {
			if slot, err := q.Take(ctx, "busy", Long); err == nil {
				slot.Release()
			}
		})
	}
	slot, err := q.Take(t.Context(), "quiet", Normal)
	if err != nil {
		t.Fatal(err)
	}
	slot.Release()
	stop()
	backlog.Wait()
	first.Release()
}

func TestAWaiterThatGivesUpLeavesItsTurnToOthers(t *testing.T) {
	q := NewQueue(Limits{Slots: 1}, nil)
	held, err := q.Take(t.Context(), "a", Normal)
	if err != nil {
		t.Fatal(err)
	}
	cause := errors.New("changed its mind")
	ctx, cancel := context.WithCancelCause(t.Context())
	gone := make(chan error)
	go func() {
		_, err := q.Take(ctx, "b", Normal)
		gone <- err
	}()
	cancel(cause)
	if err := <-gone; !errors.Is(err, cause) {
		t.Errorf("the waiter ends with %v", err)
	}
	held.Release()
	next, err := q.Take(t.Context(), "c", Normal)
	if err != nil {
		t.Fatal(err)
	}
	next.Release()
}

// TestNoSlotIsLostOrHandedOutTwice lets many goroutines take, release and give up at once.
func TestNoSlotIsLostOrHandedOutTwice(t *testing.T) {
	const slots = 3
	q := NewQueue(Limits{Slots: slots}, nil)
	var running atomic.Int32
	var all sync.WaitGroup
	for i := range 40 {
		all.Go(func() {
			for round := range 50 {
				ctx, cancel := context.WithCancel(t.Context())
				if (i+round)%3 == 0 {
					go cancel()
				}
				slot, err := q.Take(ctx, strconv.Itoa(i%7), Class(round%3))
				if err == nil {
					if now := running.Add(1); now > slots {
						t.Errorf("%d run at once", now)
					}
					running.Add(-1)
					slot.Release()
				}
				cancel()
			}
		})
	}
	all.Wait()
	if len(q.line.running) > 0 || len(q.line.order) > 0 {
		t.Errorf("%d slots are still held and %d namespaces still wait", len(q.line.running), len(q.line.order))
	}
}
