package diff

import (
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"
	"sigs.k8s.io/yaml"
)

const (
	// contextLines is how many unchanged lines are shown before and after a change.
	contextLines = 2
	// maxMatchedLines limits the lines that are matched against each other, which takes quadratic time at worst.
	maxMatchedLines = 5000
)

// Tags of a difflib.OpCode. An OpCode relates the old lines [I1:I2] to the new lines [J1:J2].
const (
	tagEqual   = 'e'
	tagReplace = 'r'
)

// Lines formats a changed field as a unified diff with its secrets masked. Each line starts with "-", "+" or a space.
// The kind is the kind of the object that contains the field.
func (m *Masker) Lines(kind string, field Field) []string {
	maskedBefore, maskedAfter := m.maskField(kind, field)
	oldMasked := valueLines(maskedBefore)
	newMasked := valueLines(maskedAfter)

	// Two secrets look the same once they are masked, so the real lines are compared and the masked lines are printed.
	// This works only if masking has kept the number of lines.
	oldCompared := valueLines(field.Before)
	newCompared := valueLines(field.After)
	if len(oldCompared) != len(oldMasked) || len(newCompared) != len(newMasked) {
		oldCompared = oldMasked
		newCompared = newMasked
	}

	// The field has changed even if its lines do not show where.
	if slices.Equal(oldCompared, newCompared) {
		return formatReplacement(oldMasked, newMasked)
	}

	offset, hunks := findHunks(oldCompared, newCompared)
	return formatHunks(hunks, oldMasked[offset:], newMasked[offset:])
}

// ChangedLines returns the numbers of the lines in after that were added or changed. The first line has number 1.
func ChangedLines(before, after []string) []int {
	offset, hunks := findHunks(before, after)

	var numbers []int
	for _, op := range slices.Concat(hunks...) {
		if op.Tag == tagEqual {
			continue
		}
		for i := op.J1; i < op.J2; i++ {
			numbers = append(numbers, offset+i+1)
		}
	}
	return numbers
}

// findHunks returns the groups of edits that turn before into after, with their context lines.
// To save time it skips the common beginning and end, so the indexes in the hunks count from the returned offset.
func findHunks(before, after []string) (offset int, hunks [][]difflib.OpCode) {
	shorterLength := min(len(before), len(after))
	prefix := 0
	for prefix < shorterLength && before[prefix] == after[prefix] {
		prefix++
	}
	suffix := 0
	for prefix+suffix < shorterLength && before[len(before)-1-suffix] == after[len(after)-1-suffix] {
		suffix++
	}

	offset = max(0, prefix-contextLines)
	skippedAtEnd := max(0, suffix-contextLines)
	before = before[offset : len(before)-skippedAtEnd]
	after = after[offset : len(after)-skippedAtEnd]

	if min(len(before), len(after)) > maxMatchedLines {
		replaceAll := difflib.OpCode{Tag: tagReplace, I2: len(before), J2: len(after)}
		return offset, [][]difflib.OpCode{{replaceAll}}
	}
	return offset, difflib.NewMatcher(before, after).GetGroupedOpCodes(contextLines)
}

func formatHunks(hunks [][]difflib.OpCode, before, after []string) []string {
	var lines []string
	for i, hunk := range hunks {
		if i > 0 {
			lines = append(lines, "  ...")
		}
		for _, op := range hunk {
			if op.Tag == tagEqual {
				lines = append(lines, formatLines(" ", after[op.J1:op.J2])...)
			} else {
				lines = append(lines, formatReplacement(before[op.I1:op.I2], after[op.J1:op.J2])...)
			}
		}
	}
	return lines
}

// formatLines puts the sign of a diff before each line, and truncates long lines.
func formatLines(sign string, lines []string) []string {
	formatted := make([]string, len(lines))
	for i, line := range lines {
		formatted[i] = sign + " " + truncateLine(line)
	}
	return formatted
}

// valueLines returns a value as lines of YAML. Placeholders and texts of several words are returned as they are,
// because YAML would quote the placeholders and wrap long texts.
func valueLines(value any) []string {
	if value == nil {
		return nil
	}

	text, _ := value.(string)
	isPlaceholder := text == Masked || text == Random
	hasSeveralWords := strings.ContainsAny(strings.TrimSpace(text), " \n")
	if !isPlaceholder && !hasSeveralWords {
		encoded, err := yaml.Marshal(value)
		if err != nil {
			return []string{"(not printable)"}
		}
		text = string(encoded)
	}

	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}
