package report

import (
	"regexp"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const omitted = "…"

// leadingKey matches the indentation and the key of a line in block style.
var leadingKey = regexp.MustCompile(`^[\s-]*[\w./-]+:(\s|$)`)

// excerpts returns the lines of a file that may be printed, by their number. A line ends at its first secret. With secret set, all
// values are.
func excerpts(text string, secrets values.Redactor, secret bool) map[int]string {
	text = strings.ReplaceAll(strings.TrimPrefix(text, "\ufeff"), "\r\n", "\n")
	if strings.ContainsAny(text, "\r\u0085\u2028\u2029") {
		return nil // The parser counts these as line breaks, so its lines would not be ours.
	}
	out := map[int]string{}
	lines := strings.Split(text, "\n")
	for start := 0; start < len(lines); {
		end := start
		for end < len(lines) && !strings.HasPrefix(lines[end], "---") {
			end++
		}
		document := strings.Join(lines[start:end], "\n")
		masked, parsed := strings.Split(secrets.File(document), "\n"), isYAML(document)
		for i, line := range lines[start:end] {
			shown := excerpt(line, masked[i])
			if secret {
				shown = onlyKey(line, values.Mask)
			} else if !parsed { // Whether a value is secret depends on the keys above it.
				shown = onlyKey(line, omitted)
			}
			if shown != "" {
				out[start+i+1] = shown
			}
		}
		start = end + 1
	}
	return out
}

// isYAML is false for free text, such as an env file.
func isYAML(text string) bool {
	var root nodes.Node
	decoder, err := values.YAMLNodes([]byte(text))
	return err == nil && decoder.Decode(&root) == nil && root.Content[0].Kind != nodes.ScalarNode
}

// excerpt ends a line at its first mask. A line of a secret block keeps its key, since a finding may be about that.
func excerpt(line, masked string) string {
	if masked == line {
		return line
	}
	before, _, _ := strings.Cut(masked, values.Mask)
	if strings.TrimSpace(before) == "" {
		return onlyKey(line, values.Mask)
	}
	return strings.TrimRight(before, `"'`) + values.Mask
}

// onlyKey returns a line with its value replaced, and nothing of one without a key.
func onlyKey(line, value string) string {
	key := leadingKey.FindString(line)
	if key == "" || key == line {
		return key
	}
	return key + value
}
