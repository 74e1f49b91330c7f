package main

import (
	"context"
	"io"
	"sync"
)

// lazyReader opens its source at the first read.
type lazyReader func() io.Reader

func (open lazyReader) Read(p []byte) (int, error) { return open().Read(p) }

// interruptible returns a reader that fails once the context ends. A read from a terminal or a pipe
// would go on waiting.
func interruptible(ctx context.Context, source io.Reader) io.Reader {
	return lazyReader(sync.OnceValue(func() io.Reader {
		reader, writer := io.Pipe()
		context.AfterFunc(ctx, func() { writer.CloseWithError(context.Cause(ctx)) })
		go func() {
			_, err := io.Copy(writer, source)
			writer.CloseWithError(err)
		}()
		return reader
	}))
}
