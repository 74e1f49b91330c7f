package gitops

import (
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// GitLabOf returns the settings of a release whose chart is GitLab's, or depends on it.
func GitLabOf(tools chartcheck.Tools, c *chart.Chart, effective values.Effective) (settings.Release, bool) {
	if c == nil || tools.Schemas == nil {
		return settings.Release{}, false
	}
	return settings.Find(c.Ref.Name, effective, tools.Schemas.Known(c))
}
