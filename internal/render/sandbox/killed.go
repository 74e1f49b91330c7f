package sandbox

import (
	"errors"
	"regexp"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// sentByKill matches the Go runtime's report of a signal that came from kill(2), such as "SIGQUIT: quit\nPC=0x4 m=0
// sigcode=0". The runtime catches such a signal and exits, so the exit status does not show it.
var sentByKill = regexp.MustCompile(`(?m)^PC=.* sigcode=0\b`)

// caughtSignal reports whether the process exited because another process sent it a signal.
func (d *DeathError) caughtSignal() bool {
	return sentByKill.MatchString(d.Words)
}

// killedFromOutside reports whether a render failed because something other than the pool ended its process, such as
// the kernel's OOM killer. The limits of a render never cause that: the process reports that it is out of memory, and
// the pool itself enforces the time limits.
func killedFromOutside(err error) bool {
	failure, ok := errors.AsType[*render.Error](err)
	if !ok || failure.Kind == render.Limit {
		return false
	}

	death, ok := errors.AsType[*DeathError](err)
	return ok && (death.Signaled || death.caughtSignal())
}
