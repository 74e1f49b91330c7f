package pull

import (
	"fmt"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// indexTrust is how long the last index stands in for a repository that does not answer. A short
// outage is worth no alert.
const indexTrust = 6 * time.Hour

// Releases returns the released versions of a chart, and whether newer ones may have gone unnoticed.
func (c Charts) Releases(name string) chart.Releases {
	s := c.shelf
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.bundled.Releases(name)
	if name != PulledChart || s.options.Repository == nil {
		return out
	}
	if s.index == nil {
		out.Unread = true
		return out
	}

	out.Versions = append(out.Versions, s.index.Versions()...)
	if s.indexErr != nil && s.options.Now().Sub(s.indexRead) >= indexTrust {
		cause := &chart.IndexError{Repository: s.options.Repository.String(), Err: s.indexErr}
		out.Stale = fmt.Errorf(
			"patches released after %s are not known: %w",
			s.indexRead.UTC().Format(time.RFC3339),
			cause,
		)
	}

	return out
}
