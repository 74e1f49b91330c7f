package chartcheck

// Running instances store digests of these keys to remember the errors that they tolerate. The keys are never printed.
// Do not edit one: the error would count as new, and block the next change of every instance that has it.
const (
	keyDuplicateObject = "chart %s renders %s more than once with these values; one would overwrite the other"
)
