package pull

import (
	"fmt"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// indexStaleAfter is the age at which an index that cannot be refreshed is reported as stale.
// A short outage of the repository should not raise an alert.
const indexStaleAfter = 6 * time.Hour

// Releases returns the known published versions of a chart: the bundled versions and, for the GitLab chart, the
// versions in the repository's index. The result also says whether that index is unread or stale, in which case newer
// releases may be missing.
func (c Charts) Releases(name string) chart.Releases {
	store := c.shelf
	store.mu.Lock()
	defer store.mu.Unlock()

	releases := store.bundled.Releases(name)
	if name != PulledChart || store.options.Repository == nil {
		return releases
	}
	if store.index == nil {
		releases.Unread = true
		return releases
	}

	releases.Versions = append(releases.Versions, store.index.Versions()...)
	releases.Stale = store.checkIndexAge()
	return releases
}

// checkIndexAge returns an error if the last refresh failed and the index has reached the age indexStaleAfter.
// The caller must hold s.mu.
func (s *Shelf) checkIndexAge() error {
	isStale := s.indexErr != nil && s.options.Now().Sub(s.indexRead) >= indexStaleAfter
	if !isStale {
		return nil
	}

	lastRead := s.indexRead.UTC().Format(time.RFC3339)
	cause := &chart.IndexError{Repository: s.options.Repository.String(), Err: s.indexErr}
	return fmt.Errorf("patches released after %s are not known: %w", lastRead, cause)
}
