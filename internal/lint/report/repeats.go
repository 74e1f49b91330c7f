package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// maxRepeats is how often the same finding is printed at positions of its own.
const maxRepeats = 3

// Repeats groups the items that have one cause, in the order of their first. An item without a
// cause, or with one that few share, stays alone.
func Repeats[T any](items []T, cause func(T) string) [][]T {
	return repeats(items, cause, func(T) int { return maxRepeats })
}

// repeats is Repeats with a limit for each item of how many may stay alone.
func repeats[T any](items []T, cause func(T) string, limit func(T) int) [][]T {
	causes := make([]string, len(items))
	byCause := map[string][]T{}
	for i, item := range items {
		causes[i] = cause(item)
		byCause[causes[i]] = append(byCause[causes[i]], item)
	}

	out := make([][]T, 0, len(items))
	printed := map[string]bool{}
	for i, item := range items {
		switch same := byCause[causes[i]]; {
		case causes[i] == "" || len(same) <= limit(item):
			out = append(out, []T{item})
		case !printed[causes[i]]:
			out = append(out, same)
			printed[causes[i]] = true
		}
	}

	return out
}

// AlsoAt counts the positions of a finding, and names some after the first.
func AlsoAt(positions []string) string {
	return fmt.Sprintf("%d times; also at %s", len(positions), few(positions[1:]))
}

// byCause makes one line of a finding that says the same in many places, for the formats that people read.
func byCause(results []Line) []Line {
	groups := repeats(results, Line.cause, Line.maxAlone)
	out := make([]Line, len(groups))
	for i, group := range groups {
		out[i] = group[0]
		if len(group) == 1 {
			continue
		}
		positions := make([]string, len(group))
		for j, l := range group {
			positions[j] = fmt.Sprintf("%s:%d", l.File, l.Line)
		}
		out[i] = group[0].WithExplanation(group[0].said.WithDetail("Count", AlsoAt(positions)))
	}

	return out
}

// withRepeats marks the results that byCause folds, for the format that keeps each position.
func withRepeats(results []Line) []Line {
	all := make([]*Line, len(results))
	for i := range results {
		all[i] = &results[i]
	}
	for _, group := range repeats(all, (*Line).cause, (*Line).maxAlone) {
		for _, repeat := range group[1:] {
			group[0].Count, repeat.RepeatOf = len(group), group[0].Fingerprint
		}
	}
	return results
}

// maxAlone is 1 where one edit resolves all findings of a cause.
func (f Line) maxAlone() int {
	if f.Code == finding.AppliedTooLate {
		return 1
	}
	return maxRepeats
}

// cause is empty for a chart that is not available or has unread values files, which is listed by
// itself, and for a loss of data, each of which needs a decision.
func (f Line) cause() string {
	if f.Code == finding.ChartPending || f.Code == finding.ValuesFileUnused || f.Code == finding.DataLoss {
		return ""
	}
	// These name what is missing, whichever field needs it.
	if slices.Contains([]finding.Code{finding.ReferenceMissing, finding.AppliedTooLate}, f.Code) {
		f.Field = ""
	}
	return fmt.Sprint(
		f.Severity,
		f.Code,
		"\x00",
		listIndex.ReplaceAllString(f.Field, ""),
		"\x00",
		listIndex.ReplaceAllString(cmp.Or(f.sharedCause, f.said.Text()), ""),
	)
}
