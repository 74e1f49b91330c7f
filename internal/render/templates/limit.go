package templates

import "strings"

// limitedBuffer collects the output of one template. A running text/template cannot be interrupted from outside,
// so the buffer stops it by failing a write once the render is canceled or its output is too large.
type limitedBuffer struct {
	// run is the render whose size limit all of its buffers share.
	run  *run
	text strings.Builder
}

// Write implements io.Writer.
func (b *limitedBuffer) Write(data []byte) (int, error) {
	if err := b.run.checkLimits(float64(len(data))); err != nil {
		return 0, err
	}
	b.run.outputBytes += len(data)

	// Grow doubles the capacity. Write alone grows in smaller steps, and would copy large output many times.
	b.text.Grow(len(data))
	b.text.Write(data)
	return len(data), nil
}

// checkLimits returns ErrLimit if extraBytes more output would exceed Options.Limit, or the context's error if the
// render is canceled. The size is a float so that callers can multiply template arguments without overflow.
func (r *run) checkLimits(extraBytes float64) error {
	if float64(r.outputBytes)+extraBytes > float64(r.options.Limit) {
		return ErrLimit
	}
	return r.contextErr()
}
