package report

import (
	"strings"
	"sync"
	"testing"
	"time"
)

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
