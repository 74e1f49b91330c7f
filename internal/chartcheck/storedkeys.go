package chartcheck

// The strings below are a stored format, although they look like messages. They are never printed.
//
// A running GitLab instance tolerates the errors that it already has, and remembers each error by a digest of its key.
// Do not edit a key: the error would count as new, and block the next change of every instance that has it.
const (
	// keyDuplicateObject identifies a DuplicateObject error. Its arguments are the chart and the object.
	keyDuplicateObject = "chart %s renders %s more than once with these values; one would overwrite the other"
)
