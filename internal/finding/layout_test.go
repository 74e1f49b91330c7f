package finding_test

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestLayoutShowsEveryPartOfAFinding(t *testing.T) {
	const want = `  the size cannot change
  Note: the pods keep running
  Fix: revert the change
  Or: resize it yourself:
    1. expand each PVC
    2. run:
         kubectl delete statefulset db --cascade=orphan
  To accept it: add the annotation:
      example.com/accept: size
  Only a warning: the release is suspended
  Source: chart db 1.0.0
  Count: this and 2 more like it`

	lines := findingWithEveryPart().Explanation().Layout()

	if diff := cmp.Diff(want, strings.Join(lines, "\n")); diff != "" {
		t.Errorf("Layout() (-want +got):\n%s", diff)
	}
}

func TestOneLineTextsShowEveryPartOfAFinding(t *testing.T) {
	const (
		problem = "the size cannot change; the pods keep running; the release is suspended"
		remedy  = "revert the change, or resize it yourself: (1) expand each PVC; " +
			"(2) run kubectl delete statefulset db --cascade=orphan; " +
			"to accept it, add the annotation example.com/accept: size"
		details = " (chart db 1.0.0) (this and 2 more like it)"
	)
	fault := findingWithEveryPart()

	if got, want := fault.Text(), problem+"; "+remedy+details; got != want {
		t.Errorf("Text() = %q, want %q", got, want)
	}
	if got, want := fault.Statement(), problem+details; got != want {
		t.Errorf("Statement() = %q, want %q", got, want)
	}
	if got := fault.RemedyText(); got != remedy {
		t.Errorf("RemedyText() = %q, want %q", got, remedy)
	}
}

func TestLayoutWrapsAMessageButNotACommand(t *testing.T) {
	for seed := range uint64(200) {
		text := "start" + randomText(seed, " a", " größe;", " spec.chart.values,", ` "two  words"`)

		lines := finding.Explanation{Message: text, Fixes: []finding.Fix{{Copy: text}}}.Layout()

		// The last two lines are the label of the fix and its command.
		message, command := lines[:len(lines)-2], lines[len(lines)-1]
		for _, line := range message {
			if width := utf8.RuneCountInString(line); width > finding.Width {
				t.Errorf("seed %d: %q has %d columns, want at most %d", seed, line, width, finding.Width)
			}
			if strings.Count(line, `"`)%2 != 0 {
				t.Errorf("seed %d: line %q splits a quotation", seed, line)
			}
		}

		unwrapped := strings.ReplaceAll(strings.Join(message, "\n"), "\n    ", " ")
		if want := "  " + text; unwrapped != want {
			t.Errorf("seed %d: unwrapped message = %q, want %q", seed, unwrapped, want)
		}
		if got := strings.TrimSpace(command); got != text {
			t.Errorf("seed %d: command = %q, want %q", seed, got, text)
		}
	}
}

// Findings quote the user's values. A value must not be able to pose as another part, such as "Fix:".
func TestAValueCannotStartALineAtTheMargin(t *testing.T) {
	const controlCharacters = "\n\r\u2028\u0085\x1b"
	want := countLinesAtMargin(findingWithEveryPart().Explanation().Layout())

	for seed := range uint64(200) {
		value := randomText(seed, "\n", "\r", "\u2028", "\u0085", "\x1b[1G", " ", `"`, "  Fix: no", "* spec [X]")
		fault := findingWithEveryPart().MapText(func(text string) string { return text + value })

		lines := fault.Explanation().Layout()

		if strings.ContainsAny(strings.Join(lines, ""), controlCharacters) {
			t.Errorf("seed %d: Layout() = %q, want no control characters", seed, lines)
		}
		if got := countLinesAtMargin(lines); got != want {
			t.Errorf("seed %d: %d lines start at the margin, want %d: %q", seed, got, want, lines)
		}
	}
}

// findingWithEveryPart returns a finding that uses the whole layout.
func findingWithEveryPart() finding.Fault {
	resize := finding.Fix{Do: "resize it yourself", Steps: []finding.Step{
		{Do: "expand each PVC"},
		{Do: "run", Copy: "kubectl delete statefulset db --cascade=orphan"},
	}}
	accept := finding.Fix{When: "to accept it", Do: "add the annotation", Copy: "example.com/accept: size"}

	return finding.Fault{Message: "the size cannot change", Remedy: "revert the change"}.
		WithSource("chart db 1.0.0").
		WithNote("the pods keep running").
		WithFix(resize, accept).
		AndOthers(2).
		Lower(finding.Because("the release is suspended"))
}

// randomText joins fewer than 120 pieces, drawn at random.
func randomText(seed uint64, pieces ...string) string {
	random := rand.New(rand.NewPCG(seed, 0))

	var text strings.Builder
	for range random.IntN(120) {
		text.WriteString(pieces[random.IntN(len(pieces))])
	}
	return text.String()
}

var lineAtMargin = regexp.MustCompile(`(?m)^ {0,3}\S`)

// countLinesAtMargin counts the lines that are indented less than a continuation line.
func countLinesAtMargin(lines []string) int {
	return len(lineAtMargin.FindAllString(strings.Join(lines, "\n"), -1))
}
