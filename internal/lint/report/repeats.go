package report

import (
	"cmp"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// maxRepeats is the largest number of findings with the same cause that are still printed separately.
const maxRepeats = 3

// Repeats groups the items that have the same cause, so that a mistake in many places can be printed once.
// An item gets its own group if its cause is empty or occurs at most three times.
// The groups are ordered by their first item.
func Repeats[T any](items []T, causeOf func(T) string) [][]T {
	return groupRepeats(items, causeOf, func(T) int { return maxRepeats })
}

// groupRepeats is like Repeats, but limitOf decides how often an item's cause may occur before it is grouped.
func groupRepeats[T any](items []T, causeOf func(T) string, limitOf func(T) int) [][]T {
	causes := make([]string, len(items))
	itemsByCause := map[string][]T{}
	for i, item := range items {
		cause := causeOf(item)
		causes[i] = cause
		itemsByCause[cause] = append(itemsByCause[cause], item)
	}

	groups := make([][]T, 0, len(items))
	grouped := map[string]bool{}
	for i, item := range items {
		cause := causes[i]
		switch {
		case cause == "" || len(itemsByCause[cause]) <= limitOf(item):
			groups = append(groups, []T{item})
		case !grouped[cause]:
			groups = append(groups, itemsByCause[cause])
			grouped[cause] = true
		}
	}

	return groups
}

// AlsoAt describes the positions of a repeated finding, as in "5 times; also at a:1, b:1, c:1 and 1 more".
// It counts the first position without naming it, because the finding is printed there.
func AlsoAt(positions []string) string {
	return fmt.Sprintf("%d times; also at %s", len(positions), shortList(positions[1:]))
}

// byCause merges each frequently repeated finding into one line that lists its positions.
// It is used by the formats that people read.
func byCause(lines []Line) []Line {
	groups := groupRepeats(lines, Line.causeKey, Line.repeatLimit)

	merged := make([]Line, len(groups))
	for i, group := range groups {
		merged[i] = mergeLines(group)
	}
	return merged
}

func mergeLines(group []Line) Line {
	first := group[0]
	if len(group) == 1 {
		return first
	}

	positions := make([]string, len(group))
	for i, line := range group {
		positions[i] = fmt.Sprintf("%s:%d", line.File, line.Line)
	}
	return first.WithExplanation(first.baseExplanation.WithDetail("Count", AlsoAt(positions)))
}

// markRepeats sets Count and RepeatOf, in place, on the lines that byCause would merge.
// It is used by the JSON format, which keeps every position.
func markRepeats(lines []Line) []Line {
	pointers := make([]*Line, len(lines))
	for i := range lines {
		pointers[i] = &lines[i]
	}

	for _, group := range groupRepeats(pointers, (*Line).causeKey, (*Line).repeatLimit) {
		if len(group) == 1 {
			continue
		}

		first := group[0]
		first.Count = len(group)
		for _, repeat := range group[1:] {
			repeat.RepeatOf = first.Fingerprint
		}
	}

	return lines
}

// repeatLimit returns how many findings with the line's cause are still printed separately.
func (l Line) repeatLimit() int {
	if l.Code == finding.AppliedTooLate {
		return 1 // A single edit resolves all of these findings.
	}
	return maxRepeats
}

// causeKey returns a key that is equal for lines with the same cause, or "" if the line must not be merged.
func (l Line) causeKey() string {
	// These findings are already listed once per chart.
	if l.Code == finding.ChartPending || l.Code == finding.ValuesFileUnused {
		return ""
	}
	// Each loss of data needs its own decision.
	if l.Code == finding.DataLoss {
		return ""
	}

	field := withoutListIndexes(l.Field)
	if l.Code == finding.ReferenceMissing || l.Code == finding.AppliedTooLate {
		field = "" // The missing object is the cause, whichever field refers to it.
	}

	cause := cmp.Or(l.sharedCause, l.baseExplanation.Text())
	return fmt.Sprint(l.Severity, l.Code, keySeparator, field, keySeparator, withoutListIndexes(cause))
}
