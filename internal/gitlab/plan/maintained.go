package plan

import "github.com/portcullis-operator/portcullis/internal/chart"

// Releases is implemented by the Facts that know which versions of a chart were released.
type Releases interface {
	// Releases returns what is known of the versions of a chart.
	Releases(name string) chart.Releases
}

// GitLabReleases returns what the facts know of the versions of the GitLab chart.
func GitLabReleases(facts Objects) chart.Releases {
	known, knows := facts.(Releases)
	if !knows {
		return chart.Releases{}
	}
	return known.Releases("gitlab")
}
