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
	stop := progress.ShowElapsed("checking")
	ticks <- time.Time{}
	ticks <- time.Time{}
	stop()
	printf(progress, "") // Any output erases the progress line.

	want := eraseLine + "checking (2s)" + eraseLine + "checking (4s)" + eraseLine
	if got := terminal.String(); got != want {
		t.Errorf("terminal = %q, want %q", got, want)
	}
}

func TestProgressIsShownOnlyAfterATickAndErasedBeforeOtherOutput(t *testing.T) {
	const total = 50
	var terminal strings.Builder
	ticks := make(chan time.Time, 1)
	progress := &Progress{Terminal: &terminal, Ticks: ticks}

	// Steps before the first tick are counted, but not shown.
	var checks sync.WaitGroup
	for range 6 {
		checks.Go(func() { progress.Step(total) })
	}
	checks.Wait()

	// The first step after a tick is shown.
	ticks <- time.Time{}
	progress.Step(total)

	// Only the first output has a line to erase.
	printf(progress, "warning\n")
	printf(progress, "")

	want := eraseLine + "checked 7 of 50 resources" + eraseLine + "warning\n"
	if got := terminal.String(); got != want {
		t.Errorf("terminal = %q, want %q", got, want)
	}
}
