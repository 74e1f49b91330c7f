package main

import (
	"bytes"
	"os"
	"time"

	"sigs.k8s.io/kustomize/api/types"
)

const (
	// pipeCapacity is the size of a full pipe. With a buffer of this size, no read ends in the middle of a notice.
	pipeCapacity = 64 << 10
	// drainTimeout limits the wait for the last output.
	// A credential helper may leave a process that holds the pipe open.
	drainTimeout = time.Second
)

// hideVarsNotice filters Kustomize's notice that "vars" is deprecated out of os.Stderr. Kustomize has no option to turn
// the notice off, and no other field fully replaces vars.
//
// All other output, such as the prompt of a credential helper, passes through at once. Call restore before exiting.
func hideVarsNotice() (restore func()) {
	pipeReader, pipeWriter, err := os.Pipe()
	if err != nil {
		return func() {} // Showing the notice is better than failing.
	}

	realStderr := os.Stderr
	os.Stderr = pipeWriter

	drained := make(chan struct{})
	go func() {
		defer close(drained)
		defer func() { _ = pipeReader.Close() }()
		copyWithoutVarsNotice(realStderr, pipeReader)
	}()

	return func() {
		os.Stderr = realStderr
		_ = pipeWriter.Close()

		select {
		case <-drained:
		case <-time.After(drainTimeout):
		}
	}
}

// copyWithoutVarsNotice copies everything except the notice from src to dst, until src ends.
func copyWithoutVarsNotice(dst, src *os.File) {
	// Ask Kustomize for the text, so that the filter keeps working if the wording changes.
	withVars := types.Kustomization{Vars: []types.Var{{}}} //nolint:staticcheck // The notice is about this field.
	notices := *withVars.CheckDeprecatedFields()

	buffer := make([]byte, pipeCapacity)
	for {
		n, err := src.Read(buffer)
		if err != nil {
			return
		}

		output := buffer[:n]
		for _, notice := range notices {
			output = bytes.ReplaceAll(output, []byte(notice+"\n"), nil)
		}
		_, _ = dst.Write(output) // A failed write to stderr cannot be reported anywhere.
	}
}
