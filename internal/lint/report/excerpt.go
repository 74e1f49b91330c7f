package report

import (
	"regexp"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const omitted = "…"

// leadingKey matches the indentation and the key of a line in block style.
var leadingKey = regexp.MustCompile(`^[\s-]*[\w./-]+:(\s|$)`)

// excerpts returns the lines of a file that may be printed, by their number. A line ends at its
// first secret. With secret set, all values are.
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
		masked := strings.Split(secrets.File(document), "\n")
		parsed := isYAML(document)
		for i, line := range lines[start:end] {
			shown := cutAtMisspeltCredential(excerpt(line, masked[i]))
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

// isDecrypted reports whether a values file of an entry holds decrypted values.
func isDecrypted(e *lint.Entry, file string) bool {
	return e.Release != nil && e.Release.GitOps != nil && slices.Contains(e.Release.GitOps.SecretFiles, file)
}

// keyBeforeValue matches a key in block or flow style, up to its value.
var keyBeforeValue = regexp.MustCompile(`(\w+)["']?:\s*`)

// cutAtMisspeltCredential ends a line at a key such as "pasword". The masker does not know that
// name, and a finding points at it.
func cutAtMisspeltCredential(line string) string {
	for _, at := range keyBeforeValue.FindAllStringSubmatchIndex(line, -1) {
		hasValue := at[1] < len(line)
		if hasValue && isMisspeltCredential(strings.ToLower(line[at[2]:at[3]])) {
			return line[:at[1]] + values.Mask
		}
	}
	return line
}

func isMisspeltCredential(key string) bool {
	for word, typos := range map[string]int{
		"password":   2,
		"passphrase": 2,
		"secret":     1,
		"token":      1,
		"apikey":     1,
		"secretkey":  1,
		"accesskey":  1,
		"privatekey": 1,
	} {
		if strings.HasSuffix(strings.TrimSuffix(key, "s"), word) {
			continue
		}
		for start := range key {
			if finding.Distance(key[start:], word, typos) <= typos {
				return true
			}
		}
	}

	return false
}
