package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

func TestTextHasColoursOnlyOnATerminalThatShowsThem(t *testing.T) {
	for name, c := range map[string]struct {
		terminal bool
		env      map[string]string
		want     bool
	}{
		"a pipe":                   {},
		"a terminal":               {terminal: true, want: true},
		"a terminal with NO_COLOR": {terminal: true, env: map[string]string{"NO_COLOR": "1"}},
		"a dumb terminal":          {terminal: true, env: map[string]string{"TERM": "dumb"}},
	} {
		command := command{Env: Env{StdoutTerminal: c.terminal, Lookup: func(name string) (string, bool) {
			value, ok := c.env[name]
			return value, ok
		}}}
		var out strings.Builder
		report.WriteLines(&out, []report.Line{{Severity: "error"}}, command.colour())
		if got := strings.Contains(out.String(), "\x1b["); got != c.want {
			t.Errorf("%s: colours %v, want %v", name, got, c.want)
		}
	}
}

func TestProgressIsShownInOneLineThatMakesWayForOthers(t *testing.T) {
	var terminal strings.Builder
	p := &progress{total: 50, terminal: &terminal, stop: func() {}}
	ticks, ended, closed := make(chan time.Time), make(chan struct{}), make(chan struct{})
	go func() {
		defer close(closed)
		p.show(ticks, ended)
	}()
	p.done.Add(7)
	ticks <- time.Time{}
	close(ended)
	<-closed
	printf(p, "warning\n")
	p.end()
	if want := eraseLine + "checked 7 of 50 resources" + eraseLine + "warning\n"; terminal.String() != want {
		t.Errorf("the terminal got %q, want %q", terminal.String(), want)
	}
}
