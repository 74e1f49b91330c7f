package lint

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// recoverAt is deferred. It turns a panic into the failure of one entry, so that the rest of the run still reports.
func recoverAt(e *Entry) {
	if cause := recover(); cause != nil {
		e.Skipped, e.Failure = false, fmt.Errorf("the check stopped unexpectedly: %v", cause)
		e.Add(finding.Fault{Code: finding.CheckFailed, Message: e.Failure.Error()})
	}
}

// run runs a check of the whole cluster. A panic outside the work on one entry stands at the first.
func (c *Cluster) run(ctx context.Context, check Check) error {
	if len(c.Entries) > 0 {
		defer recoverAt(c.Entries[0])
	}
	return check(ctx, c)
}
