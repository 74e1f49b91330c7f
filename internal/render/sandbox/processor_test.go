//go:build linux

package sandbox

import (
	"testing"
	"time"
)

// A namespace whose renders exceed an allowance of time loses its priority. Only CPU time counts, or a busy machine
// would use up the allowance with a few ordinary renders.
func TestStopwatchDoesNotCountTimeInWhichAProcessWaits(t *testing.T) {
	pool := poolOf(t, roleWorker, Config{Workers: 1})
	pool.tasks.Wait() // Until the worker's process has started.
	idleProcess := pool.idle[0].process

	now := time.Unix(0, 0)
	chargedTime := idleProcess.stopwatch(func() time.Time { return now })
	now = now.Add(time.Hour)

	if got := chargedTime(); got >= allowance {
		t.Errorf("time charged for an idle hour = %s, want less than the allowance of %s", got, allowance)
	}
}
