package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Findings with the same message and severity have one cause. More than maxRepeats of them are merged.
func TestManyFindingsWithOneCauseAreMerged(t *testing.T) {
	manyWarnings := repeatedFindings(5, "warning", "a")
	fewWarnings := repeatedFindings(maxRepeats, "warning", "b")
	manyErrors := repeatedFindings(4, "error", "a")
	findings := slices.Concat(manyWarnings, fewWarnings, manyErrors)

	t.Run("byCause keeps one finding for each large group", func(t *testing.T) {
		merged := byCause(findings)

		if want := 1 + len(fewWarnings) + 1; len(merged) != want {
			t.Fatalf("byCause() has %d findings, want %d: %+v", len(merged), want, merged)
		}
		if want := "(5 times; also at a1:1, a2:1, a3:1 and 1 more)"; !strings.HasSuffix(merged[0].Message, want) {
			t.Errorf("first message = %q, want it to end in %q", merged[0].Message, want)
		}
	})

	t.Run("markRepeats points each repeat to the first of its group", func(t *testing.T) {
		marked := markRepeats(findings)

		firstOfMany, firstOfFew, lastError := marked[0], marked[len(manyWarnings)], marked[len(marked)-1]
		if firstOfMany.Count != 5 {
			t.Errorf("Count of a large group = %d, want 5", firstOfMany.Count)
		}
		if firstOfMany.RepeatOf != "" {
			t.Errorf("RepeatOf of a group's first finding = %q, want none", firstOfMany.RepeatOf)
		}
		if firstOfFew.Count != 0 {
			t.Errorf("Count of a small group = %d, want 0", firstOfFew.Count)
		}
		if want := manyErrors[0].Fingerprint; lastError.RepeatOf != want {
			t.Errorf("RepeatOf of the last error = %q, want %q", lastError.RepeatOf, want)
		}
	})
}

func TestFindingsWithDifferentMessagesAreMergedByTheirSharedCause(t *testing.T) {
	findings := make([]Line, maxRepeats+1)
	for i := range findings {
		message := fmt.Sprintf("file \"%d.yaml\" is not checked: its repository is not known", i)
		findings[i] = Line{
			File:            "app.yaml",
			Line:            i + 1,
			Code:            finding.ReferenceMissing,
			Message:         message,
			baseExplanation: finding.Explanation{Message: message},
			sharedCause:     "its repository is not known",
		}
	}

	merged := byCause(findings)

	if len(merged) != 1 {
		t.Fatalf("byCause() = %+v, want one finding", merged)
	}
	if want := findings[0].Message + " (4 times"; !strings.HasPrefix(merged[0].Message, want) {
		t.Errorf("message = %q, want it to start with %q", merged[0].Message, want)
	}
}

// repeatedFindings returns findings with one message. For the message "a", they are in the files a0, a1 and so on.
func repeatedFindings(count int, severity, message string) []Line {
	lines := make([]Line, count)
	for i := range lines {
		lines[i] = Line{
			File:            fmt.Sprint(message, i),
			Line:            1,
			Severity:        severity,
			Message:         message,
			baseExplanation: finding.Explanation{Message: message},
			Fingerprint:     fmt.Sprint(severity, i),
		}
	}
	return lines
}
