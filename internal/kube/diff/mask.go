package diff

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Masked replaces a secret.
const Masked = "[masked]"

// credential matches the end of a name whose value is a secret. Names of references, such as secretName, end otherwise.
const credential = `(?:password|passwd|passphrase|pwd|[-_.]pass|token|secret|credentials?|authorization|dsn|` +
	`(?:api|access|secret|private|license|encryption|signing|master|auth|app)[-_.]?key(?:[-_]?base)?|_key)`

// Masker prints values without the data of Secrets, known secret strings, and whatever is named or shaped like a credential.
type Masker struct {
	known                                   func(string) string
	name, assignment, block, userinfo, keys *regexp.Regexp
}

// NewMasker returns a Masker. The function removes known secrets from a string.
func NewMasker(known func(string) string) *Masker {
	return &Masker{
		known:      known,
		name:       regexp.MustCompile(`(?i)` + credential + `$`),
		assignment: regexp.MustCompile(`(?i)(` + credential + `["'\]]*[ \t]*(?:=>?|:[ \t"'])[ \t]*|(?:--[\w-]*` + credential + `|requirepass|bearer) +)\S.*`),
		block:      regexp.MustCompile(`(?i)(` + credential + `["']?\s*\n\s*value: *)\S.*`),
		userinfo:   regexp.MustCompile(`(://[^/\s:@]*:)[^\s/]+@`),
		keys:       regexp.MustCompile(`(?s)-----BEGIN [A-Z ]*PRIVATE KEY.*?(?:-----END [A-Z ]*-----|$)`),
	}
}

// Known removes the known secrets and the passwords of URLs from a name or message.
func (m *Masker) Known(text string) string {
	return m.userinfo.ReplaceAllString(m.known(text), "${1}"+Masked+"@")
}

// Credential reports whether a key or variable is named like one whose value is a secret.
func (m *Masker) Credential(name string) bool {
	lower := strings.ToLower(name)
	return m.name.MatchString(name) && !strings.HasPrefix(lower, "existing") && !strings.HasSuffix(lower, "pullsecret")
}

func (m *Masker) field(kind string, f Field) (before, after any) {
	hide := f.Secret || slices.ContainsFunc(f.Path, func(key string) bool { return holdsSecrets(kind, key) })
	key := f.Key()
	if key == "value" {
		key = f.item
	}
	return m.value(key, f.Before, hide), m.value(key, f.After, hide)
}

// holdsSecrets reports whether everything below a key is secret.
func holdsSecrets(kind, key string) bool {
	return key == "data" && kind == "Secret" ||
		slices.Contains([]string{"stringData", "encryptedData", "binaryData", "sops", "kubectl.kubernetes.io/last-applied-configuration"}, key)
}

func (m *Masker) value(key string, value any, hide bool) any {
	switch v := value.(type) {
	case nil:
		return nil
	case map[string]any:
		return m.table(v, hide)
	case []any:
		out, name := make([]any, len(v)), key
		for i, item := range v {
			out[i], name = m.value(name, item, hide), key
			if flag, _ := item.(string); strings.HasPrefix(flag, "-") && !strings.Contains(flag, "=") {
				name = flag // The next argument is its value.
			}
		}
		return out
	}
	text := fmt.Sprint(value)
	// A checksum lets a reader test guesses of the secret behind it.
	if hide || isChecksum(key, value) || m.Credential(key) && !slices.Contains([]string{"", "true", "false"}, text) {
		return Masked
	}
	if masked := m.text(text); masked != text {
		return masked
	}
	return value
}

func (m *Masker) table(content map[string]any, hide bool) map[string]any {
	out := make(map[string]any, len(content))
	kind, _ := content["kind"].(string)
	for key, child := range content {
		name := key
		if key == "value" {
			name, _ = content["name"].(string)
		}
		out[key] = m.value(name, child, hide || holdsSecrets(kind, key))
	}
	return out
}

func (m *Masker) text(text string) string {
	text = m.keys.ReplaceAllLiteralString(m.known(text), Masked)
	text = m.userinfo.ReplaceAllString(text, "${1}"+Masked+"@")
	return m.block.ReplaceAllString(m.assignment.ReplaceAllString(text, "${1}"+Masked), "${1}"+Masked)
}
