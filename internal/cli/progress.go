package cli

import (
	"time"

	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// showProgress keeps a status line on standard error, if that is a terminal. step counts a finished item, and is nil
// without a terminal. Call stop before printing to standard output; a second call does nothing.
func (c *command) showProgress(activity string) (step func(total int), stop func()) {
	if !c.StderrTerminal {
		return nil, func() {}
	}

	progress := &report.Progress{Terminal: c.Stderr, Ticks: time.Tick(report.ProgressInterval)}
	c.Stderr = progress
	return progress.Step, progress.Show(activity)
}

// showCheckProgress is showProgress for the check of a repository or a Helm release.
func (c *command) showCheckProgress(subject workspace.Subject) (stop func()) {
	activity := "checking resources"
	if release, isRelease := subject.(*workspace.HelmRun); isRelease {
		activity = "checking release " + release.Name
	}

	c.work.Progress, stop = c.showProgress(activity)
	return stop
}
