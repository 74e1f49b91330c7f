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

// WriteJSON prints a value as indented JSON that is as safe in a terminal or a CI log as Plain text.
func WriteJSON(w io.Writer, value any) error {
	var text strings.Builder
	enc := json.NewEncoder(&text)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	err := enc.Encode(value)
	if err == nil {
		_, err = io.WriteString(w, escape(text.String(), `\u%04x`))
	}
	if err != nil {
		return fmt.Errorf("write the output: %w", err)
	}
	return nil
}

// writeYAML prints a value as a YAML document. If that would show a CI command or a control
// character, it uses JSON, which is YAML too.
func writeYAML(w io.Writer, value any) error {
	data, err := yaml.Marshal(value)
	text := string(data)
	if err != nil || escape(text, "%x") != text ||
		(strings.Contains(text, "::") && regexp.MustCompile(`(?m)^\s*::.*::`).MatchString(text)) {
		return WriteJSON(w, value)
	}
	printf(w, "%s", text)
	return nil
}

// escape replaces control characters, and the bracket that starts a CI command, with a reference
// that the format's parser resolves.
func escape(text, reference string) string {
	var b strings.Builder
	for i, r := range text {
		startsCICommand := r == '[' && (strings.HasSuffix(text[:i], "##") || strings.HasSuffix(text[:i], "##vso"))
		if finding.IsControl(r) || startsCICommand {
			printf(&b, reference, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
