package diff

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// maxLine is how many characters of a line are printed, and lead how many of them stand before its first change.
	maxLine = 400
	lead    = 60
)

// replaced prints lines that take the place of others. Of a long line it prints the parts that change.
func replaced(before, after []string) []string {
	long := func(line string) bool { return len(line) > maxLine }
	if len(before) != len(after) || !slices.ContainsFunc(slices.Concat(before, after), long) {
		return slices.Concat(prefixed("-", before), prefixed("+", after))
	}
	var out []string
	for i := range before {
		out = append(out, changedParts(before[i], after[i])...)
	}
	return out
}

// changedParts compares two lines by the parts between their commas, which suits JSON.
func changedParts(before, after string) []string {
	if before == after || max(len(before), len(after)) <= maxLine {
		return []string{"- " + shortened(before), "+ " + shortened(after)}
	}

	a := strings.SplitAfter(before, ",")
	b := strings.SplitAfter(after, ",")
	start, groups := hunks(a, b)
	out := make([]string, 0, 2*len(groups))
	for _, group := range groups {
		first := group[0]
		last := group[len(group)-1]
		old := []rune(excerpt(a, start+first.I1, start+last.I2))
		next := []rune(excerpt(b, start+first.J1, start+last.J2))
		same := 0
		for same < min(len(old), len(next)) && old[same] == next[same] {
			same++
		}
		if same > 2*lead {
			old, next = append([]rune("…"), old[same-lead:]...), append([]rune("…"), next[same-lead:]...)
		}
		out = append(out, "- "+shortened(string(old)), "+ "+shortened(string(next)))
	}

	return out
}

func excerpt(parts []string, from, to int) string {
	text := strings.Join(parts[from:to], "")
	if from > 0 {
		text = "…" + text
	}
	if to < len(parts) {
		text += "…"
	}
	return text
}

func shortened(line string) string {
	if len(line) <= maxLine {
		return line
	}
	characters := []rune(line)
	if len(characters) <= maxLine {
		return line
	}
	return fmt.Sprintf("%s… (%d more characters)", string(characters[:maxLine]), len(characters)-maxLine)
}
