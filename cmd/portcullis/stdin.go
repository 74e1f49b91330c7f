package main

import (
	"context"
	"io"
	"sync"
)

// interruptible wraps a reader so that reads fail once the context ends. A plain read from a terminal or a pipe would
// keep waiting after Ctrl-C.
//
// The source is untouched until the first read, so a command that ignores standard input does not consume it.
func interruptible(ctx context.Context, source io.Reader) io.Reader {
	open := sync.OnceValue(func() io.Reader { return pipeUntilCanceled(ctx, source) })
	return lazyReader{open: open}
}

// pipeUntilCanceled copies the source into a pipe in the background, and closes the pipe when the context ends.
func pipeUntilCanceled(ctx context.Context, source io.Reader) io.Reader {
	reader, writer := io.Pipe()
	context.AfterFunc(ctx, func() { writer.CloseWithError(context.Cause(ctx)) })

	go func() {
		_, err := io.Copy(writer, source)
		writer.CloseWithError(err) // A nil error gives the reader io.EOF.
	}()
	return reader
}

// lazyReader delays opening a reader until the first read.
type lazyReader struct {
	// open must return the same reader on every call.
	open func() io.Reader
}

func (r lazyReader) Read(p []byte) (int, error) { return r.open().Read(p) }
