package report

import (
	"fmt"
	"strings"
	"testing"
)

func TestOneCauseIsOneWarning(t *testing.T) {
	lines := func(count int, severity, message string) []Line {
		out := make([]Line, count)
		for i := range out {
			out[i] = Line{File: fmt.Sprint(message, i), Line: 1, Severity: severity, Message: message, said: message}
		}
		return out
	}
	all := append(append(lines(5, "warning", "a"), lines(maxRepeats, "warning", "b")...), lines(5, "error", "c")...)
	got := byCause(all)
	if len(got) != 1+maxRepeats+5 {
		t.Fatalf("got %+v", got)
	}
	if first := got[0]; !strings.HasSuffix(first.Message, "(5 times; also at a1:1, a2:1, a3:1 and 1 more)") {
		t.Errorf("got %+v", first)
	}
}
