package cli_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

func TestANarrowTerminalGetsTheSameWordsOnShorterLines(t *testing.T) {
	const narrow = 60
	application := argoApp("a", "web", "{valuesObject: {replicas: many}} # "+strings.Repeat("word ", 20))
	files := webChart().with(tree{"a.yaml": application})
	store := &countingStore{}

	printAt := func(width int, line string) string {
		var out bytes.Buffer
		env := files.env(&out)
		env.StdoutTerminal = true
		env.TerminalWidth = width
		env.Lookup = func(name string) (string, bool) { return map[string]string{"NO_COLOR": "1"}[name], name == "NO_COLOR" }
		env.Cache = func() memo.Store { return store }
		cli.Run(t.Context(), env, strings.Fields(line))
		return out.String()
	}

	commandOrHeading := regexp.MustCompile(`portcullis|^a\.yaml:`)
	sourceOrSpace := regexp.MustCompile(`(?m)^[ \d]{6} \|.*|\s`)
	for _, line := range []string{"validate .", "--help", "helm validate --help", "plan --help"} {
		usual := printAt(0, line)
		if wide := printAt(200, line); wide != usual {
			t.Errorf("%s differs on a wide terminal:\n%s", line, wide)
		}

		got := printAt(narrow, line)
		if got == usual || sourceOrSpace.ReplaceAllString(got, "") != sourceOrSpace.ReplaceAllString(usual, "") {
			t.Errorf("%s prints:\n%s\nand usually:\n%s", line, got, usual)
		}
		for row := range strings.SplitSeq(got, "\n") {
			// A single word, such as a list of APIs, cannot be wrapped.
			canWrap := len(strings.Fields(row)) > 1 && !commandOrHeading.MatchString(row)
			if canWrap && utf8.RuneCountInString(row) > narrow {
				t.Errorf("%s prints the long line %q", line, row)
			}
		}
	}
}
