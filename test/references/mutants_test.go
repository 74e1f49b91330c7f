package references_test

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// marked is a line of a profile whose value names something else.
var marked = regexp.MustCompile(`^(.*: )(\S+) # reference$`)

// mutant is a file with one broken reference. Line is 0 for the file as it is.
type mutant struct {
	chart, text, change string
	line                int
	// slip says that one letter or digit is wrong.
	slip bool
}

// mutants returns two for each marked line: a slip of the keyboard, and a name or number that is wrong as a whole.
func mutants(chart, text string, random *rand.Rand) []mutant {
	out, lines := []mutant{{chart: chart, text: text}}, strings.Split(text, "\n")
	for i, line := range lines {
		parts := marked.FindStringSubmatch(line)
		if parts == nil {
			continue
		}
		for n, wrong := range []string{slip(parts[2], random), rename(parts[2], random)} {
			changed := slices.Clone(lines)
			changed[i] = parts[1] + wrong
			out = append(out, mutant{chart, strings.Join(changed, "\n"), strings.TrimSpace(parts[1]) + " " + parts[2] + " -> " + wrong, i + 1, n == 0})
		}
	}
	return out
}

// slip drops, doubles or replaces a letter, or swaps two.
func slip(value string, random *rand.Rand) string {
	if number, err := strconv.Atoi(value); err == nil {
		return strconv.Itoa(number + 1 + random.IntN(9))
	}
	for {
		i := random.IntN(len(value) - 1)
		before, letter, next, after := value[:i], value[i:i+1], value[i+1:i+2], value[i+2:]
		wrong := before + []string{next, letter + letter + next, string(rune('a'+random.IntN(26))) + next, next + letter}[random.IntN(4)] + after
		if wrong != value && !strings.ContainsAny(letter+next, ".-") {
			return wrong
		}
	}
}

// rename adds a word, drops or replaces the last one, or takes an unrelated name.
func rename(value string, random *rand.Rand) string {
	if _, err := strconv.Atoi(value); err == nil {
		return []string{"8000", "3001", "5000"}[random.IntN(3)]
	}
	choices := []string{value + "-old", "my-" + value, "legacy"}
	if at := strings.LastIndex(value, "-"); at > 0 {
		choices = append(choices, value[:at], value[:at]+"-main")
	}
	return choices[random.IntN(len(choices))]
}
