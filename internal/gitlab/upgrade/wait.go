package upgrade

import (
	_ "embed" // For the script of the wait.

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// firstGitLabWithWaitTask is the version that introduced the Rake task gitlab:background_migrations:wait.
const firstGitLabWithWaitTask = "19.5.0"

// waitWithRakeTask is a Bash script that runs that task, and repeats it after an exception.
//
//go:embed wait.sh
var waitWithRakeTask string

// waitCommand returns the shell command that waits for batched background migrations in an image of the toolbox, and
// the program that the command expects in the variable envWait.
func waitCommand(image, chartVersion string) (command, program string) {
	if hasWaitTask(image, chartVersion) {
		return `/bin/bash -c "$` + envWait + `"`, waitWithRakeTask
	}
	return `gitlab-rails runner "$` + envWait + `"`, waitForBatched
}

// hasWaitTask reports whether an image is known to have the Rake task. The image's tag decides, because a pin can
// hold the image back. A tag far ahead of the chart, such as "2027.1.0", is not taken for a version of GitLab.
func hasWaitTask(image, chartVersion string) bool {
	gitLab := versioning.OfImage(image)
	chart, err := semver.NewVersion(chartVersion)
	if gitLab == nil || err != nil {
		return false
	}

	hasCustomNumbering := gitLab.Major() > chart.Major()+versioning.MajorsAhead
	return !hasCustomNumbering && !versioning.Older(gitLab.String(), firstGitLabWithWaitTask)
}
