package main

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
)

func TestAnInterruptEndsTheWaitForStandardInput(t *testing.T) {
	if text, err := io.ReadAll(interruptible(t.Context(), strings.NewReader("kind: Pod"))); string(text) != "kind: Pod" || err != nil {
		t.Errorf("read %q, %v", text, err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	terminal, keyboard := io.Pipe()
	t.Cleanup(func() { _ = keyboard.Close() })
	go func() {
		_, _ = keyboard.Write([]byte("kind"))
		interrupt()
	}()
	if _, err := io.ReadAll(interruptible(ctx, terminal)); !errors.Is(err, context.Canceled) {
		t.Errorf("the read ends with %v", err)
	}
}
