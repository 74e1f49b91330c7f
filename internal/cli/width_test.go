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

// The Application has an error on a long line. All runs share a cache, which must not replay the output of another
// width. Commands and the heading of a finding are never wrapped.
func TestANarrowTerminalGetsTheSameWordsOnShorterLines(t *testing.T) {
	const unknown, narrow, wide = 0, 60, 200 // Widths in columns.
	application := argoApp{name: "a", helm: "{valuesObject: {replicas: many}} # " + strings.Repeat("word ", 20)}.yaml()
	files := webChart().with(repoFiles{"a.yaml": application})
	cache := &countingCache{}

	printAt := func(width int, command string) string {
		var out bytes.Buffer
		env := files.env(&out)
		env.StdoutTerminal = true
		env.TerminalWidth = width
		env.Lookup = onlyNoColor
		env.Cache = func() memo.Store { return cache }
		cli.Run(t.Context(), env, strings.Fields(command))
		return out.String()
	}

	commandOrHeading := regexp.MustCompile(`portcullis|^a\.yaml:`)

	for _, command := range []string{"validate .", "--help", "helm validate --help", "plan --help"} {
		t.Run(command, func(t *testing.T) {
			usual := printAt(unknown, command)
			if got := printAt(wide, command); got != usual {
				t.Errorf("a wide terminal gets:\n%s\nwant the usual output:\n%s", got, usual)
			}

			got := printAt(narrow, command)
			if got == usual {
				t.Errorf("a narrow terminal gets the usual lines, want them wrapped:\n%s", got)
			}
			if wordsOf(got) != wordsOf(usual) {
				t.Errorf("a narrow terminal gets:\n%s\nwant the words of:\n%s", got, usual)
			}

			for line := range strings.SplitSeq(got, "\n") {
				// A single word, such as a list of APIs, cannot be wrapped.
				canWrap := len(strings.Fields(line)) > 1 && !commandOrHeading.MatchString(line)
				if canWrap && utf8.RuneCountInString(line) > narrow {
					t.Errorf("the line %q has more than %d columns", line, narrow)
				}
			}
		})
	}
}

// wordsOf removes all white space, and the quoted source lines, which are cut and not wrapped.
func wordsOf(output string) string {
	const quotedSourceLine = `(?m)^[ \d]{6} \|.*`
	return regexp.MustCompile(quotedSourceLine+`|\s`).ReplaceAllString(output, "")
}
