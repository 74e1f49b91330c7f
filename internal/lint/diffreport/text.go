package diffreport

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

type terminal struct {
	strings.Builder
	// colours maps a style to its ANSI code.
	colours map[string]string
}

func (t *terminal) line(depth int, style, text string) {
	text = plain(text)
	if code := t.colours[style]; code != "" {
		text = "\x1b[" + code + "m" + text + "\x1b[0m"
	}
	t.WriteString(strings.Repeat("  ", depth) + text + "\n")
}

func text(d *compare.Diff, options Options) string {
	var t terminal
	if options.Colour {
		t.colours = map[string]string{
			"title":   "1",
			"error":   "31",
			"removed": "31",
			"added":   "32",
			"warning": "33",
			"field":   "36",
		}
	}

	for _, h := range append(hazards(d), notChecked(d)...) {
		if options.Terminal {
			t.findingLayout(h)
		} else {
			t.findingLine(h)
		}
		t.WriteString("\n")
	}

	for _, l := range overview(d) {
		t.line(0, "title", l.Title)
		for _, item := range l.Items {
			t.line(1, "", item)
		}
		t.WriteString("\n")
	}

	for _, r := range d.Releases {
		t.line(0, "title", title(r))
		for _, o := range r.Objects {
			t.object(o)
		}
		t.WriteString("\n")
	}

	for _, line := range d.Paths.Lines() {
		t.line(0, "", line.String())
	}

	if sentence := standInSentence(d); sentence != "" {
		t.line(0, "", sentence)
	}

	t.line(0, "", summary(d))
	return t.String()
}

func (t *terminal) findingLayout(h compare.Hazard) {
	t.line(0, h.Severity, position(h)+": "+h.Severity+": ["+h.Code+"]")
	for _, line := range layout(h) {
		t.line(0, "", line)
	}
}

func (t *terminal) findingLine(h compare.Hazard) {
	t.line(0, h.Severity, position(h)+": "+h.Severity+": "+statement(h)+" ["+h.Code+"]")
	if h.Remedy != "" {
		t.line(1, "", h.Remedy)
	}
}

func (t *terminal) object(o compare.Object) {
	t.line(1, o.Change, o.Change+" "+o.String())
	for _, f := range o.Fields {
		t.line(2, "field", strings.TrimSpace(f.Path+"  "+causes(f)))
		for _, line := range f.Lines {
			if style(line) == "context" {
				line = "|" + strings.TrimPrefix(
					line,
					" ",
				) // CI runners skip leading spaces when they look for commands.
			}
			t.line(3, style(line), line)
		}
	}
}
