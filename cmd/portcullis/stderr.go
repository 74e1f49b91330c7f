package main

import (
	"bytes"
	"os"
	"time"

	"sigs.k8s.io/kustomize/api/types"
)

// hideVarsNotice keeps Kustomize from printing that vars is deprecated: it has no option for that,
// and no other field does what vars does. All else that is written to os.Stderr gets through at
// once, such as the prompt of a credential helper. Call restore before exiting.
func hideVarsNotice() (restore func()) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return func() {} // A notice is no reason to stop.
	}

	stderr := os.Stderr
	done := make(chan struct{})
	os.Stderr = writer
	go func() {
		defer close(done)
		defer func() { _ = reader.Close() }()
		copyWithoutVarsNotice(stderr, reader)
	}()
	return func() {
		os.Stderr = stderr
		_ = writer.Close()
		select {
		case <-done:
		case <-time.After(time.Second): // A credential helper may leave a process behind that holds the pipe.
		}
	}
}

func copyWithoutVarsNotice(to, pipe *os.File) {
	withVars := types.Kustomization{Vars: []types.Var{{}}}
	notices := *withVars.CheckDeprecatedFields()
	buffer := make([]byte, 64<<10) // It holds a full pipe, so no read ends inside a notice.
	for {
		n, err := pipe.Read(buffer)
		if err != nil {
			return
		}
		text := buffer[:n]
		for _, notice := range notices {
			text = bytes.ReplaceAll(text, []byte(notice+"\n"), nil)
		}
		_, _ = to.Write(text)
	}
}
