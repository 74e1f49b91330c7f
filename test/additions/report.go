package additions

import (
	"fmt"
	"strings"
)

// Report lists the additions of all charts, except artifacts. It ends with a summary of each chart, followed by that
// chart's failures and uncovered additions.
func Report(results []Result) string {
	var classified, summaries strings.Builder
	for _, result := range results {
		fmt.Fprintf(&summaries, "%-8s %s\n", result.Version, result.summary())
		for _, problem := range result.Problems {
			fmt.Fprintf(&summaries, "%-8s FAILED: %s\n", result.Version, problem)
		}

		for _, addition := range result.Additions {
			switch {
			case addition.Entry == nil || addition.Entry.Verdict == Uncovered:
				fmt.Fprintf(&summaries, "%-8s %s\n", result.Version, addition.describe())
			case addition.Entry.Verdict != Artifact:
				fmt.Fprintf(&classified, "%-8s %s\n", result.Version, addition.describe())
			}
		}
	}
	return classified.String() + "\n" + summaries.String()
}

// summary counts the additions by verdict, or says that the chart was not compared.
func (r Result) summary() string {
	if r.Baseline == nil {
		return strings.TrimSuffix("not compared: "+r.SkipReason, ": ")
	}

	byVerdict := map[Verdict]int{}
	for _, addition := range r.Additions {
		if addition.Entry != nil {
			byVerdict[addition.Entry.Verdict]++
		}
	}

	counts := make([]string, 0, len(verdicts())+1)
	for _, verdict := range verdicts() {
		counts = append(counts, fmt.Sprintf("%d %s", byVerdict[verdict], verdict))
	}
	counts = append(counts, fmt.Sprintf("%d unclassified", r.countUnclassified()))
	return fmt.Sprintf("adds to %s: %s", r.Baseline, strings.Join(counts, ", "))
}

func (r Result) countUnclassified() int {
	count := 0
	for _, addition := range r.Additions {
		if addition.Entry == nil {
			count++
		}
	}
	return count
}

// describe returns the addition's line in the report.
func (a Addition) describe() string {
	verdict, detail := "UNCLASSIFIED", a.Location
	if a.Entry != nil {
		verdict, detail = string(a.Entry.Verdict), a.Entry.Rule
	}

	line := fmt.Sprintf("%-12s %s", verdict, a.Item)
	if detail == "" {
		return line
	}
	return line + " (" + detail + ")"
}
