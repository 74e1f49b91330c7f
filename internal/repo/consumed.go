package repo

// Consumed reports whether a file, named as in the output, went into a build that succeeded.
func (r *Snapshot) Consumed(file string) bool {
	name, _ := r.Inside(file)
	return r.consumed[name] && !r.built.Ignored[name]
}
