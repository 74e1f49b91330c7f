package references_test

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file breaks one reference at a time, for the tests in references_test.go that count how many are found.

// markedLine matches a line in testdata/profiles whose value names something else: "secretName: tls # reference".
var markedLine = regexp.MustCompile(`^(.*: )(\S+) # reference$`)

// mutant is a file with one broken reference.
type mutant struct {
	chart string
	text  string
	// change describes the edit, such as "port: 80 -> 81".
	change string
	// line is the edited line, or 0 for the unchanged file.
	line int
	// isTypo is true if one letter or digit is wrong, and false if the whole value is.
	isTypo bool
}

// mutants returns the unchanged file, and two mutants for each marked line: one with a typo, and one with another name.
func mutants(chart, text string, random *rand.Rand) []mutant {
	all := []mutant{{chart: chart, text: text}}

	lines := strings.Split(text, "\n")
	for i, line := range lines {
		match := markedLine.FindStringSubmatch(line)
		if match == nil {
			continue
		}

		key, value := match[1], match[2]
		for n, wrong := range []string{withTypo(value, random), otherName(value, random)} {
			changed := slices.Clone(lines)
			changed[i] = key + wrong
			all = append(all, mutant{
				chart:  chart,
				text:   strings.Join(changed, "\n"),
				change: strings.TrimSpace(key) + " " + value + " -> " + wrong,
				line:   i + 1,
				isTypo: n == 0,
			})
		}
	}

	return all
}

// withTypo mistypes one letter of a name, or raises a number slightly.
func withTypo(value string, random *rand.Rand) string {
	if number, err := strconv.Atoi(value); err == nil {
		return strconv.Itoa(number + 1 + random.IntN(9))
	}

	// Draw again until the typo changes the name, and touches no separator.
	for {
		i := random.IntN(len(value) - 1)
		before, letter, next, after := value[:i], value[i:i+1], value[i+1:i+2], value[i+2:]
		typos := []string{
			next,                                     // Dropped.
			letter + letter + next,                   // Doubled.
			string(rune('a'+random.IntN(26))) + next, // Replaced.
			next + letter,                            // Swapped.
		}

		wrong := before + typos[random.IntN(len(typos))] + after
		if wrong != value && !strings.ContainsAny(letter+next, ".-") {
			return wrong
		}
	}
}

// otherName adds a word, drops or replaces the last one, or takes an unrelated name. A number becomes
// another port.
func otherName(value string, random *rand.Rand) string {
	if _, err := strconv.Atoi(value); err == nil {
		return []string{"8000", "3001", "5000"}[random.IntN(3)]
	}

	choices := []string{value + "-old", "my-" + value, "legacy"}
	if at := strings.LastIndex(value, "-"); at > 0 {
		choices = append(choices, value[:at], value[:at]+"-main")
	}

	return choices[random.IntN(len(choices))]
}
