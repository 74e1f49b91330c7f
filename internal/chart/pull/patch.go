package pull

import (
	"slices"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// GitLabRepository is the vendor's public chart repository.
const GitLabRepository = "https://charts.gitlab.io"

// NewerPatch returns the newest release of the minor of a version, or the zero value if the index lists no newer one.
func (i *Index) NewerPatch(version string) chart.Patch {
	for _, listed := range slices.Backward(i.versions) {
		if _, err := semver.StrictNewVersion(listed); err != nil || !chart.IsLaterPatch(listed, version) {
			continue
		}
		found := chart.Patch{Version: listed}
		// The text comes from a server and goes into a status and a metric, so only a version is passed on.
		if application, err := semver.NewVersion(i.entries[chart.VersionKey(listed)].appVersion); err == nil {
			found.AppVersion = application.String()
		}
		return found
	}
	return chart.Patch{}
}

// NewerPatch asks the index about the GitLab chart. It finds nothing without a repository, and
// returns a *chart.IndexError as long as the index was never read.
func (c Charts) NewerPatch(version string) (chart.Patch, error) {
	s := c.shelf
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.options.Repository == nil:
		return chart.Patch{}, nil
	case s.index == nil:
		return chart.Patch{}, &chart.IndexError{Repository: s.options.Repository.String(), Err: s.indexErr}
	}
	return s.index.NewerPatch(version), nil
}
