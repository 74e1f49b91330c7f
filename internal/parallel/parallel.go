// Package parallel runs the iterations of a loop concurrently.
package parallel

import (
	"context"
	"fmt"
	"runtime"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
)

// Each calls work for every index from 0 to count-1. It returns the first error, and starts no call after it.
// It runs at most one call per CPU core at a time, because a single chart render can take more than 100 MB.
func Each(ctx context.Context, count int, work func(ctx context.Context, i int) error) error {
	return Limited(ctx, runtime.GOMAXPROCS(0), count, work)
}

// Limited is like Each, but runs up to limit calls at a time. Use it for work that waits for the network.
func Limited(ctx context.Context, limit, count int, work func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)

	// Workers claim indexes from a shared counter. A goroutine per index would have to grow a new stack each time.
	var claimed atomic.Int64
	worker := func() error {
		for {
			i := int(claimed.Add(1)) - 1
			if i >= count {
				return nil
			}

			if err := ctx.Err(); err != nil {
				return fmt.Errorf("interrupted: %w", err)
			}
			if err := work(ctx, i); err != nil {
				return err
			}
		}
	}

	for range min(limit, count) {
		group.Go(worker)
	}
	return group.Wait() //nolint:wrapcheck // Wait only passes on the error of a worker
}
