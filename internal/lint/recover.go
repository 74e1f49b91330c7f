package lint

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// recoverAt is deferred. It turns a panic into the failure of one entry, so that the rest of the run still reports.
func recoverAt(e *Entry) {
	if cause := recover(); cause != nil {
		e.State, e.Failure = Checked, fmt.Errorf("the check stopped unexpectedly: %v", cause)
		e.Add(FailedCheckFault(e.Failure))
	}
}

// FailedCheckFault returns the finding for a check that ended with an error of its own.
func FailedCheckFault(err error) finding.Fault {
	return finding.Fault{Code: finding.CheckFailed, Message: err.Error()}.
		Advise("try again").
		WithFix(finding.Fix{When: "if it fails again", Do: "report a bug in Portcullis, with this message"})
}

// RunWithRecovery runs work that concerns all entries. A panic stands at the first.
func RunWithRecovery(entries []*Entry, work func()) {
	if len(entries) > 0 {
		defer recoverAt(entries[0])
	}
	work()
}
