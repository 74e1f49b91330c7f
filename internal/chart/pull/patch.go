package pull

import (
	"slices"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// GitLabRepository is the URL of GitLab's public chart repository.
const GitLabRepository = "https://charts.gitlab.io"

// NewerPatch looks up the newest patch release for a version of the GitLab chart, in the index that was read last.
// It returns the zero Patch if there is no newer patch or no repository is configured, and a *chart.IndexError if the
// index has never been read.
func (c Charts) NewerPatch(version string) (chart.Patch, error) {
	store := c.shelf
	store.mu.Lock()
	defer store.mu.Unlock()

	if store.options.Repository == nil {
		return chart.Patch{}, nil
	}
	if store.index == nil {
		return chart.Patch{}, &chart.IndexError{Repository: store.options.Repository.String(), Err: store.indexErr}
	}

	return store.index.NewerPatch(version), nil
}

// NewerPatch returns the newest release of the same minor version, such as 10.3.10 for 10.3.0.
// It returns the zero Patch if the index lists no newer patch.
func (i *Index) NewerPatch(version string) chart.Patch {
	// The versions are in ascending order, so the last match is the newest.
	for _, candidate := range slices.Backward(i.versions) {
		if _, err := semver.StrictNewVersion(candidate); err != nil {
			continue
		}
		if chart.IsLaterPatch(candidate, version) {
			return chart.Patch{Version: candidate, AppVersion: i.validAppVersion(candidate)}
		}
	}

	return chart.Patch{}
}

// validAppVersion returns the appVersion of a listed chart, or "" if it is not a semantic version.
// The field comes from a server and ends up in a status and a metric, so arbitrary text must not pass.
func (i *Index) validAppVersion(chartVersion string) string {
	entry := i.entries[chart.VersionKey(chartVersion)]
	appVersion, err := semver.NewVersion(entry.appVersion)
	if err != nil {
		return ""
	}

	return appVersion.String()
}
