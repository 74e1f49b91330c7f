package lint

// Text returns the content of a file that a finding of the entry points into, or nil. It is not masked.
func (e *Entry) Text(file string) []byte {
	if e.snapshot == nil {
		return nil
	}
	return e.snapshot.Text(file)
}
