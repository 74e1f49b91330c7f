package templates

import "strings"

// reserve fails if the render is canceled, or has no room for more bytes. The size is a float so
// that no product overflows.
func (r *run) reserve(size float64) error {
	if float64(r.held)+size > float64(r.options.Limit) {
		return ErrLimit
	}
	return r.canceled()
}

// buffer collects the output of one template within the limit of its run.
type buffer struct {
	run  *run
	text strings.Builder
}

func (b *buffer) Write(data []byte) (int, error) {
	if err := b.run.reserve(float64(len(data))); err != nil {
		return 0, err
	}
	b.run.held += len(data)
	b.text.Grow(len(data)) // It doubles, where append would copy large output many times.
	b.text.Write(data)
	return len(data), nil
}
