package cli

import (
	"strings"
	"testing"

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
