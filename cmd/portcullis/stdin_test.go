package main

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
)

func TestInterruptibleReadsAllInputWithoutAnInterrupt(t *testing.T) {
	const input = "kind: Pod"

	got, err := io.ReadAll(interruptible(t.Context(), strings.NewReader(input)))
	if err != nil {
		t.Fatalf("ReadAll() error = %v", err)
	}

	if string(got) != input {
		t.Errorf("ReadAll() = %q, want %q", got, input)
	}
}

func TestInterruptEndsTheWaitForStandardInput(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	stdin, keyboard := io.Pipe()
	t.Cleanup(func() { _ = keyboard.Close() })

	// The user types a word and presses Ctrl-C, while the input stays open.
	go func() {
		_, _ = keyboard.Write([]byte("kind"))
		interrupt()
	}()
	_, err := io.ReadAll(interruptible(ctx, stdin))

	if !errors.Is(err, context.Canceled) {
		t.Errorf("ReadAll() error = %v, want %v", err, context.Canceled)
	}
}
