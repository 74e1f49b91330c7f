package report

import (
	"strings"
	"sync"
	"testing"
	"time"
)

func TestWorkWithoutStepsShowsItsElapsedTime(t *testing.T) {
	var terminal strings.Builder
	ticks := make(chan time.Time)
	p := &Progress{Terminal: &terminal, Ticks: ticks}

	stop := p.ShowElapsed("checking")
	ticks <- time.Time{}
	ticks <- time.Time{}
	stop()
	printf(p, "")

	if want := eraseLine + "checking (2s)" + eraseLine + "checking (4s)" + eraseLine; terminal.String() != want {
		t.Errorf("the terminal got %q, want %q", terminal.String(), want)
	}
}

func TestProgressIsShownInOneLineThatMakesWayForOthers(t *testing.T) {
	var terminal strings.Builder
	ticks := make(chan time.Time, 1)
	p := &Progress{Terminal: &terminal, Ticks: ticks}
	var checks sync.WaitGroup
	for range 6 {
		checks.Go(func() { p.Step(50) })
	}
	checks.Wait()
	ticks <- time.Time{}
	p.Step(50)
	printf(p, "warning\n")
	printf(p, "")
	if want := eraseLine + "checked 7 of 50 resources" + eraseLine + "warning\n"; terminal.String() != want {
		t.Errorf("the terminal got %q, want %q", terminal.String(), want)
	}
}
