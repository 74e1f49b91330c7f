package report

import (
	"strings"
	"sync"
	"testing"
	"time"
)

func TestProgressWithoutStepsShowsTheElapsedTimeAtEachTick(t *testing.T) {
	var terminal strings.Builder
	ticks := make(chan time.Time)
	progress := &Progress{Terminal: &terminal, Ticks: ticks}

	// Each tick stands for two seconds.
	stop := progress.Show("checking")
	ticks <- time.Time{}
	ticks <- time.Time{}
	stop()

	want := eraseLine + "checking (2s)" + eraseLine + "checking (4s)" + eraseLine
	if got := terminal.String(); got != want {
		t.Errorf("terminal = %q, want %q", got, want)
	}
}

func TestProgressCountsConcurrentStepsAndIsErasedOnce(t *testing.T) {
	const total = 50
	var terminal strings.Builder
	ticks := make(chan time.Time)
	progress := &Progress{Terminal: &terminal, Ticks: ticks}
	stop := progress.Show("checking resources")

	// Steps before the first tick are counted, but not shown.
	var checks sync.WaitGroup
	for range 7 {
		checks.Go(func() { progress.Step(total) })
	}
	checks.Wait()

	ticks <- time.Time{}
	stop()
	stop()
	printf(progress, "warning\n")

	want := eraseLine + "checking resources: 7 of 50 (2s)" + eraseLine + "warning\n"
	if got := terminal.String(); got != want {
		t.Errorf("terminal = %q, want %q", got, want)
	}
}
