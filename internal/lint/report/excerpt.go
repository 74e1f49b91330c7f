package report

import (
	"regexp"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ellipsis marks text that is left out of a source line.
const ellipsis = "…"

var (
	// leadingKey matches the indentation and key of a line in block style, such as "- name: " in "- name: web".
	leadingKey = regexp.MustCompile(`^[\s-]*[\w./-]+:(\s|$)`)
	// keyBeforeValue matches a key anywhere in a line up to its value, such as "tag: " in "{tag: v1}".
	keyBeforeValue = regexp.MustCompile(`(\w+)["']?:\s*`)
)

// printableLines returns the lines of a file that may be quoted below a finding, by line number.
// Each line ends at its first secret: "url: postgres://app:hunter2@db" becomes "url: postgres://app:[masked]".
// If allValuesSecret is set, only keys are shown. Lines with nothing safe to show are left out.
func printableLines(text string, secrets values.Redactor, allValuesSecret bool) map[int]string {
	text = strings.TrimPrefix(text, values.ByteOrderMark)
	text = strings.ReplaceAll(text, "\r\n", "\n")

	// The YAML parser counts these characters as line breaks, so its line numbers would differ from ours.
	if strings.ContainsAny(text, "\r\u0085\u2028\u2029") {
		return nil
	}

	// Each document is masked separately, so that an invalid document does not hide the others.
	printable := map[int]string{}
	lines := strings.Split(text, "\n")
	for start := 0; start < len(lines); {
		end := start
		for end < len(lines) && !strings.HasPrefix(lines[end], "---") {
			end++
		}

		for i, line := range maskDocument(lines[start:end], secrets, allValuesSecret) {
			if line != "" {
				printable[start+i+1] = line
			}
		}
		start = end + 1
	}

	return printable
}

// maskDocument returns the printable part of each line of one YAML document.
func maskDocument(lines []string, secrets values.Redactor, allValuesSecret bool) []string {
	document := strings.Join(lines, "\n")
	maskedLines := strings.Split(secrets.File(document), "\n")
	isStructured := isStructuredYAML(document)

	printable := make([]string, len(lines))
	for i, line := range lines {
		switch {
		case allValuesSecret:
			printable[i] = replaceValue(line, values.Mask)
		case !isStructured:
			// Whether a value is secret depends on its parent keys, which are unknown here.
			printable[i] = replaceValue(line, ellipsis)
		default:
			printable[i] = cutAtMisspeltCredential(cutAtFirstMask(line, maskedLines[i]))
		}
	}

	return printable
}

// isStructuredYAML reports whether text is a YAML map or list. Free text, such as an env file, parses as a scalar.
func isStructuredYAML(text string) bool {
	decoder, err := values.YAMLNodes([]byte(text))
	if err != nil {
		return false
	}

	var document nodes.Node
	if err := decoder.Decode(&document); err != nil {
		return false
	}
	return document.Content[0].Kind != nodes.ScalarNode
}

// cutAtFirstMask ends a line at the first secret that was masked in it.
func cutAtFirstMask(original, masked string) string {
	if masked == original {
		return original
	}

	visible, _, _ := strings.Cut(masked, values.Mask)
	if strings.TrimSpace(visible) == "" {
		// The whole line is in a secret block. Keep its key, because a finding may be about that key.
		return replaceValue(original, values.Mask)
	}
	return strings.TrimRight(visible, `"'`) + values.Mask
}

// replaceValue replaces everything after a line's key. It returns "" for a line without a key.
func replaceValue(line, replacement string) string {
	key := leadingKey.FindString(line)
	if key == "" || key == line {
		return key
	}
	return key + replacement
}

// cutAtMisspeltCredential ends a line after a key such as "pasword". The redactor does not recognize such a key,
// and the finding about the typo would quote exactly this line.
func cutAtMisspeltCredential(line string) string {
	for _, match := range keyBeforeValue.FindAllStringSubmatchIndex(line, -1) {
		valueStart := match[1]
		key := line[match[2]:match[3]]
		if valueStart < len(line) && isMisspeltCredential(strings.ToLower(key)) {
			return line[:valueStart] + values.Mask
		}
	}
	return line
}

// isMisspeltCredential reports whether a lowercase key ends with a misspelling of a word for a credential.
func isMisspeltCredential(key string) bool {
	maxTyposByWord := map[string]int{
		"password":   2,
		"passphrase": 2,
		"secret":     1,
		"token":      1,
		"apikey":     1,
		"secretkey":  1,
		"accesskey":  1,
		"privatekey": 1,
	}

	singular := strings.TrimSuffix(key, "s")
	for word, maxTypos := range maxTyposByWord {
		if strings.HasSuffix(singular, word) {
			continue // The redactor handles the correct spelling.
		}

		for start := range key {
			if finding.Distance(key[start:], word, maxTypos) <= maxTypos {
				return true
			}
		}
	}

	return false
}
