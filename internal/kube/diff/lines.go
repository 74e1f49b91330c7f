package diff

import (
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"
	"sigs.k8s.io/yaml"
)

const (
	contextLines = 2
	// maxMatched bounds the lines that are matched against each other, which takes quadratic time at worst.
	maxMatched = 5000
)

// Lines prints a field of an object of some kind as a unified diff. Each line starts with "-", "+" or a space.
func (m *Masker) Lines(kind string, f Field) []string {
	maskedBefore, maskedAfter := m.field(kind, f)
	before := textLines(maskedBefore)
	after := textLines(maskedAfter)
	// Matching the real lines shows which masked line changed.
	a := textLines(f.Before)
	b := textLines(f.After)
	if len(a) != len(before) || len(b) != len(after) {
		a = before
		b = after
	}
	if slices.Equal(a, b) {
		return replaced(before, after)
	}

	start, groups := hunks(a, b)
	before = before[start:]
	after = after[start:]
	var out []string
	for i, group := range groups {
		if i > 0 {
			out = append(out, "  ...")
		}
		for _, op := range group {
			if op.Tag == 'e' {
				out = append(out, prefixed(" ", after[op.J1:op.J2])...)
			} else {
				out = append(out, replaced(before[op.I1:op.I2], after[op.J1:op.J2])...)
			}
		}
	}

	return out
}

// ChangedLines returns the numbers, from 1, of the lines of after that are new.
func ChangedLines(before, after []string) []int {
	var out []int
	start, groups := hunks(before, after)
	for _, op := range slices.Concat(groups...) {
		for j := op.J1; op.Tag != 'e' && j < op.J2; j++ {
			out = append(out, start+j+1)
		}
	}
	return out
}

// hunks returns groups of edits, whose indexes count from start.
func hunks(a, b []string) (start int, groups [][]difflib.OpCode) {
	shorter := min(len(a), len(b))
	end := 0
	for start < shorter && a[start] == b[start] {
		start++
	}

	for start+end < shorter && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}

	start, end = max(0, start-contextLines), max(0, end-contextLines)
	a, b = a[start:len(a)-end], b[start:len(b)-end]
	if min(len(a), len(b)) > maxMatched {
		return start, [][]difflib.OpCode{{{Tag: 'r', I2: len(a), J2: len(b)}}}
	}

	return start, difflib.NewMatcher(a, b).GetGroupedOpCodes(contextLines)
}

func textLines(value any) []string {
	if value == nil {
		return nil
	}
	text, _ := value.(string)
	// YAML would quote the placeholders and wrap long strings.
	if text != Masked && text != Random && !strings.ContainsAny(strings.TrimSpace(text), " \n") {
		encoded, err := yaml.Marshal(value)
		if err != nil {
			return []string{"(not printable)"}
		}
		text = string(encoded)
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

func prefixed(sign string, lines []string) []string {
	out := make([]string, len(lines))
	for i, line := range lines {
		out[i] = sign + " " + shortened(line)
	}
	return out
}
