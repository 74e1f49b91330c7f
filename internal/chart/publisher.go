package chart

// Publisher gives access to the published versions of one chart, so that a caller need not know how they are
// downloaded and cached. If a method needs a download while downloads are disabled, its error wraps ErrNotCached.
type Publisher interface {
	// Versions returns the published versions in ascending order.
	// On an error, it also returns the versions that an earlier run has cached.
	Versions() ([]string, error)

	// Open returns one version of the chart. The error wraps ErrUnavailable if that version is certainly not published.
	Open(version string) (*Chart, error)
}
