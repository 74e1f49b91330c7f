package report

import (
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// workflowCommand matches a line that GitHub Actions would run as a command, such as "::add-mask::text".
var workflowCommand = regexp.MustCompile(`(?m)^\s*::.*::`)

// WriteJSON prints a value as indented JSON. The value may contain untrusted text from a repository,
// so the characters that a terminal or a CI runner would act on are written as JSON escapes.
func WriteJSON(w io.Writer, value any) error {
	var encoded strings.Builder
	encoder := json.NewEncoder(&encoded)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(value); err != nil {
		return fmt.Errorf("write the output: %w", err)
	}

	escaped := escape(encoded.String(), `\u%04x`)
	if _, err := io.WriteString(w, escaped); err != nil {
		return fmt.Errorf("write the output: %w", err)
	}

	return nil
}

// writeYAML prints a value as a YAML document. If the YAML cannot be produced or is unsafe to print,
// it falls back to JSON, which is valid YAML and can escape any character.
func writeYAML(w io.Writer, value any) error {
	encoded, err := yaml.Marshal(value)
	if err != nil || isUnsafeToPrint(string(encoded)) {
		return WriteJSON(w, value)
	}

	printf(w, "%s", encoded)
	return nil
}

// isUnsafeToPrint reports whether text contains a control character or a CI command.
func isUnsafeToPrint(text string) bool {
	needsEscaping := escape(text, "%x") != text
	hasWorkflowCommand := strings.Contains(text, "::") && workflowCommand.MatchString(text)
	return needsEscaping || hasWorkflowCommand
}

// escape replaces control characters, and the opening bracket of a CI command such as "##[error]".
// runeFormat is the escape syntax of the output format, such as `\u%04x` for JSON, so a parser restores the text.
func escape(text, runeFormat string) string {
	var escaped strings.Builder
	for i, r := range text {
		opensCommand := r == '[' && endsWithCommandPrefix(text[:i])
		if finding.IsControl(r) || opensCommand {
			printf(&escaped, runeFormat, r)
		} else {
			escaped.WriteRune(r)
		}
	}

	return escaped.String()
}

func endsWithCommandPrefix(text string) bool {
	return strings.HasSuffix(text, "##") || strings.HasSuffix(text, "##vso")
}
