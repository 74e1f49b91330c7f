package version

import (
	"fmt"

	"github.com/Masterminds/semver/v3"
)

// GitLabMinor returns the minor of GitLab that a chart version deploys, such as 19.3 for 10.3.1. It is empty for a text that is no version.
func GitLabMinor(chart string) string {
	v, err := semver.StrictNewVersion(chart)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%d.%d", v.Major()+MajorsAhead, v.Minor())
}
