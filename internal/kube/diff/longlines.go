package diff

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// maxLineLength is how many characters of a line are printed.
	maxLineLength = 400
	// contextCharacters is how many characters are kept before the first change when the start of a line is cut off.
	contextCharacters = 60

	ellipsis = "…"
)

// formatReplacement formats old lines and the new lines that replace them as the "-" and "+" lines of a diff.
// Truncating a long line, such as minified JSON, could hide the change. So if the lines correspond one to one,
// a long line is reduced to its changed parts instead.
func formatReplacement(before, after []string) []string {
	hasLongLine := slices.ContainsFunc(before, isLongLine) || slices.ContainsFunc(after, isLongLine)
	if len(before) != len(after) || !hasLongLine {
		return slices.Concat(formatLines("-", before), formatLines("+", after))
	}

	var lines []string
	for i := range before {
		lines = append(lines, formatChangedParts(before[i], after[i])...)
	}
	return lines
}

// formatChangedParts returns a "-" and a "+" line for each changed region of a long line.
// It finds the regions by comparing the parts between commas, which suits JSON.
func formatChangedParts(before, after string) []string {
	isLong := isLongLine(before) || isLongLine(after)
	if before == after || !isLong {
		return formatLinePair(before, after)
	}

	oldParts := strings.SplitAfter(before, ",")
	newParts := strings.SplitAfter(after, ",")
	offset, hunks := findHunks(oldParts, newParts)

	lines := make([]string, 0, 2*len(hunks))
	for _, hunk := range hunks {
		// In each edit, I1 and I2 delimit the old parts, and J1 and J2 delimit the new parts.
		firstEdit := hunk[0]
		lastEdit := hunk[len(hunk)-1]
		oldText := excerpt(oldParts, offset+firstEdit.I1, offset+lastEdit.I2)
		newText := excerpt(newParts, offset+firstEdit.J1, offset+lastEdit.J2)

		oldText, newText = shortenCommonPrefix(oldText, newText)
		lines = append(lines, formatLinePair(oldText, newText)...)
	}
	return lines
}

func formatLinePair(before, after string) []string {
	return []string{"- " + truncateLine(before), "+ " + truncateLine(after)}
}

// excerpt joins parts[start:end], with an ellipsis on each side where parts are left out.
func excerpt(parts []string, start, end int) string {
	text := strings.Join(parts[start:end], "")
	if start > 0 {
		text = ellipsis + text
	}
	if end < len(parts) {
		text += ellipsis
	}
	return text
}

// shortenCommonPrefix cuts a long common beginning off two texts, so that their first difference survives truncation.
func shortenCommonPrefix(before, after string) (shortBefore, shortAfter string) {
	oldRunes := []rune(before)
	newRunes := []rune(after)

	common := 0
	for common < min(len(oldRunes), len(newRunes)) && oldRunes[common] == newRunes[common] {
		common++
	}
	if common <= 2*contextCharacters {
		return string(oldRunes), string(newRunes)
	}

	start := common - contextCharacters
	return ellipsis + string(oldRunes[start:]), ellipsis + string(newRunes[start:])
}

// truncateLine cuts a line after maxLineLength characters, and says how many are left out.
func truncateLine(line string) string {
	if !isLongLine(line) {
		return line
	}

	characters := []rune(line)
	omitted := len(characters) - maxLineLength
	if omitted <= 0 {
		return line
	}
	return fmt.Sprintf("%s… (%d more characters)", string(characters[:maxLineLength]), omitted)
}

// isLongLine reports whether a line may need truncation. It counts bytes, which is cheaper than counting characters.
func isLongLine(line string) bool {
	return len(line) > maxLineLength
}
