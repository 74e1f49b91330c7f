// Package parallel runs the turns of a loop concurrently.
package parallel

import (
	"context"
	"fmt"
	"runtime"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
)

// Each calls a function for each index below count, on as many of them at once as there are cores.
// A render takes more than 100 MB, so there are never more. It returns the first error, and starts
// no call after it.
func Each(ctx context.Context, count int, do func(ctx context.Context, i int) error) error {
	return Limited(ctx, runtime.GOMAXPROCS(0), count, do)
}

// Limited is Each with another limit, for work that waits for the network.
func Limited(ctx context.Context, limit, count int, do func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	var next atomic.Int64
	for range min(limit, count) { // A goroutine for each call would grow a new stack each time.
		group.Go(func() error {
			for i := int(next.Add(1)) - 1; i < count; i = int(next.Add(1)) - 1 {
				if ctx.Err() != nil {
					return fmt.Errorf("interrupted: %w", ctx.Err())
				}
				if err := do(ctx, i); err != nil {
					return err
				}
			}
			return nil
		})
	}

	return group.Wait() //nolint:wrapcheck // it comes from the function above
}
