package report

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestOneCauseIsOneFinding(t *testing.T) {
	lines := func(count int, severity, message string) []Line {
		out := make([]Line, count)
		for i := range out {
			out[i] = Line{File: fmt.Sprint(message, i), Line: 1, Severity: severity, Message: message, baseExplanation: finding.Explanation{Message: message}, Fingerprint: fmt.Sprint(severity, i)}
		}
		return out
	}
	all := append(append(lines(5, "warning", "a"), lines(maxRepeats, "warning", "b")...), lines(4, "error", "a")...)
	got := byCause(all)
	if len(got) != 1+maxRepeats+1 {
		t.Fatalf("got %+v", got)
	}
	if first := got[0]; !strings.HasSuffix(first.Message, "(5 times; also at a1:1, a2:1, a3:1 and 1 more)") {
		t.Errorf("got %+v", first)
	}
	marked := markRepeats(all)
	if last := marked[len(marked)-1]; marked[0].Count != 5 || marked[0].RepeatOf != "" || marked[5].Count != 0 || last.RepeatOf != "error0" {
		t.Errorf("got %+v", marked)
	}
}

func TestTheValuesFilesOfOneUnknownSourceAreOneFinding(t *testing.T) {
	all := make([]Line, maxRepeats+1)
	for i := range all {
		said := fmt.Sprintf("file \"%d.yaml\" is not checked: its repository is not known", i)
		all[i] = Line{File: "app.yaml", Line: i + 1, Code: finding.ReferenceMissing, Message: said, baseExplanation: finding.Explanation{Message: said}, sharedCause: "its repository is not known"}
	}
	if got := byCause(all); len(got) != 1 || !strings.HasPrefix(got[0].Message, all[0].Message+" (4 times") {
		t.Errorf("got %+v", got)
	}
}
