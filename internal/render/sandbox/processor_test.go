//go:build linux

package sandbox

import (
	"testing"
	"time"
)

func TestWaitingForAProcessorIsNotChargedToANamespace(t *testing.T) {
	pool := poolOf(t, roleWorker, Config{Workers: 1})
	pool.tasks.Wait()
	now := time.Unix(0, 0)
	took := pool.idle[0].process.stopwatch(func() time.Time { return now })
	now = now.Add(time.Hour)
	if got := took(); got >= allowance {
		t.Errorf("a process that did nothing for an hour is charged %s", got)
	}
}
