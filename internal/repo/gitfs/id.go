package gitfs

// ID returns the full name of the commit.
func (f *FS) ID() string { return f.Commit }
