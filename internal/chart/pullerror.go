package chart

// PullError is a failed download of a chart, with the advice for its cause.
type PullError struct {
	// Err is the cause.
	Err error
	// Remedy tells a user of the CLI what to do.
	Remedy string
}

// Error returns the cause without the remedy.
func (e *PullError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *PullError) Unwrap() error { return e.Err }
