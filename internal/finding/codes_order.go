package finding

// Codes about the order in which a cluster gets its objects. docs/reference/codes/objects.md explains each.
const (
	// AppliedTooLate is an object that needs another one which can only arrive after it, so that a
	// new cluster does not come up.
	AppliedTooLate Code = "AppliedTooLate"
)
