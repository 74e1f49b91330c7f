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

// withEveryPart returns a finding that uses the whole layout.
func withEveryPart() finding.Fault {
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

func TestBothFormsHaveEveryPart(t *testing.T) {
	const layout = `  the size cannot change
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
	const (
		problem = "the size cannot change; the pods keep running; the release is suspended"
		remedy  = "revert the change, or resize it yourself: (1) expand each PVC; " +
			"(2) run kubectl delete statefulset db --cascade=orphan; " +
			"to accept it, add the annotation example.com/accept: size"
		details = " (chart db 1.0.0) (this and 2 more like it)"
	)

	f := withEveryPart()
	want := []string{layout, problem + "; " + remedy + details, problem + details, remedy}
	got := []string{strings.Join(f.Explanation().Layout(), "\n"), f.Text(), f.Statement(), f.RemedyText()}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func randomText(seed uint64, pieces ...string) string {
	random := rand.New(rand.NewPCG(seed, 0))

	var text strings.Builder
	for range random.IntN(120) {
		text.WriteString(pieces[random.IntN(len(pieces))])
	}
	return text.String()
}

func TestProseIsWrappedAndACommandIsNot(t *testing.T) {
	for seed := range uint64(200) {
		text := "start" + randomText(seed, " a", " größe;", " spec.chart.values,", ` "two  words"`)
		lines := finding.Explanation{Message: text, Fixes: []finding.Fix{{Copy: text}}}.Layout()

		prose := lines[:len(lines)-2]
		for _, line := range prose {
			if utf8.RuneCountInString(line) > finding.Width || strings.Count(line, `"`)%2 != 0 {
				t.Errorf("seed %d: %q is too long, or splits a quotation", seed, line)
			}
		}
		if got := strings.ReplaceAll(strings.Join(prose, "\n"), "\n    ", " "); got != "  "+text {
			t.Errorf("seed %d: the message reads %q, want %q", seed, got, text)
		}
		if got := strings.TrimSpace(lines[len(lines)-1]); got != text {
			t.Errorf("seed %d: the command reads %q, want %q", seed, got, text)
		}
	}
}

func TestAValueCannotStartALineAtTheMargin(t *testing.T) {
	atMargin := regexp.MustCompile(`(?m)^ {0,3}\S`)
	countParts := func(f finding.Fault) int {
		return len(atMargin.FindAllString(strings.Join(f.Explanation().Layout(), "\n"), -1))
	}

	for seed := range uint64(200) {
		value := randomText(seed, "\n", "\r", "\u2028", "\u0085", "\x1b[1G", " ", `"`, "  Fix: no", "* spec [X]")
		f := withEveryPart().MapText(func(text string) string { return text + value })

		lines := f.Explanation().Layout()
		hasControl := strings.ContainsAny(strings.Join(lines, ""), "\n\r\u2028\u0085\x1b")
		if hasControl || countParts(f) != countParts(withEveryPart()) {
			t.Errorf("seed %d gives %q", seed, lines)
		}
	}
}
