package lint

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// RunWithRecovery runs a check that covers several entries. If the check panics, the panic becomes a finding of
// the first entry, so that the rest of the run is still reported. Without entries, the panic is not recovered.
func RunWithRecovery(entries []*Entry, check func()) {
	if len(entries) > 0 {
		defer recoverAsFinding(entries[0])
	}

	check()
}

// FailedCheckFault returns the fault for a check that could not finish because of an internal error.
func FailedCheckFault(err error) finding.Fault {
	fault := finding.Fault{Code: finding.CheckFailed, Message: err.Error()}
	reportBug := finding.Fix{When: "if it fails again", Do: "report a bug in Portcullis, with this message"}

	return fault.Advise("try again").WithFix(reportBug)
}

// recoverAsFinding turns a panic into the failure of one entry. It must be deferred directly, since it calls recover.
func recoverAsFinding(entry *Entry) {
	cause := recover()
	if cause == nil {
		return
	}

	entry.State = Checked
	entry.Failure = fmt.Errorf("the check stopped unexpectedly: %v", cause)
	entry.Add(FailedCheckFault(entry.Failure))
}
