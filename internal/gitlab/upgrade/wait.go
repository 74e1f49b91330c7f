package upgrade

import (
	_ "embed" // For the script of the wait.
	"strings"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// firstGitLabWithWaitTask is the version that introduced the Rake task gitlab:background_migrations:wait.
const firstGitLabWithWaitTask = "19.5.0"

// waitWithRakeTask is a Bash script that runs that task, and repeats it after an exception.
//
//go:embed wait.sh
var waitWithRakeTask string

// WaitDeadlineSetting is the chart value that limits the chart's own wait for batched background migrations.
const WaitDeadlineSetting = "gitlab.migrations.batchedBackgroundMigrationsCheck.activeDeadlineSeconds"

// SetsWaitDeadline reports whether the user's values set WaitDeadlineSetting.
func SetsWaitDeadline(effective values.Effective) bool {
	deadline, found := effective.Lookup(strings.Split(WaitDeadlineSetting, "."))
	return found && deadline != nil
}

// waitJob returns the Job that waits for batched background migrations: the chart's own, or else a changed copy of
// the migrations Job. The wait may take days, so it has no deadline unless the user has set one.
func (p Parts) waitJob(a Attempt) *unstructured.Unstructured {
	if p.Batched != nil {
		job := p.Batched.DeepCopy()
		if !a.KeepWaitDeadline {
			unstructured.RemoveNestedField(job.Object, "spec", "activeDeadlineSeconds")
		}
		return job
	}

	job := p.Migrations.DeepCopy()
	changeContainer(job, "containers", containerMigrations, func(c map[string]any) {
		command, program := waitCommand(values.StringAt(c, "image"), a.Version)
		c["env"] = append(withoutEnv(c, envBypass), map[string]any{"name": envWait, "value": program})
		c["args"] = []any{"/bin/bash", "-c", batchedScript(c, command)}
	})
	unstructured.RemoveNestedField(job.Object, "spec", "activeDeadlineSeconds")
	rename(job, a, "bbm")
	return job
}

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
