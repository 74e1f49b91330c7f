package chart

// Publisher has the published versions of one chart. Both errors wrap ErrNotCached if the answer
// needs a download, and those are off.
type Publisher interface {
	// Versions returns the versions, ascending. With an error, they are those that an earlier run saw.
	Versions() ([]string, error)
	// Open returns one version. The error wraps ErrUnavailable if it is certainly not published.
	Open(version string) (*Chart, error)
}
