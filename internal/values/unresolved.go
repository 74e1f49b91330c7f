package values

import (
	"bytes"
	"regexp"
	"strings"
)

// MarkStart and MarkEnd enclose a parameter that only the controller of an ApplicationSet knows.
// They have no meaning in YAML.
const (
	MarkStart = "⟦"
	MarkEnd   = "⟧"
)

const sopsStart = "ENC["

// UnknownText stands in for a text that only the cluster knows. Every check takes it for a value that SOPS encrypted.
const UnknownText = sopsStart + "unknown]"

// pluginReference is the start of what argocd-vault-plugin, argocd-vault-replacer or argocd-secret-replacer replaces.
var pluginReference = regexp.MustCompile(`<(path|vault|secret):`)

// pluginReferenceAt returns where the first reference of a text starts, or -1.
func pluginReferenceAt(text string) int {
	if !strings.Contains(text, "<") { // Every string of every object gets here.
		return -1
	}
	if at := pluginReference.FindStringIndex(text); at != nil {
		return at[0]
	}
	return -1
}

// IsLocked reports whether a file is encrypted with git-crypt.
func IsLocked(text []byte) bool { return bytes.HasPrefix(text, []byte("\x00GITCRYPT\x00")) }

// Placeholders says what stands for a value that the files do not tell. A value that SOPS encrypted always does.
type Placeholders struct {
	// Variables says that something replaces ${name}, and Marks that the value may come from an ApplicationSet.
	Variables, Marks bool
	// NoPlugins says that Flux applies the value, so that no plugin of Argo CD replaces anything.
	NoPlugins bool
}

// In reports whether a key or a string of a value has a placeholder.
func (p Placeholders) In(value any) bool {
	return AnyString(value, func(text string) bool {
		switch {
		case strings.Contains(text, sopsStart), !p.NoPlugins && pluginReferenceAt(text) >= 0:
			return true
		case p.Variables && HasVariable(text):
			return true
		}
		return p.Marks && strings.Contains(text, MarkStart)
	})
}

// Unknown reports whether a value has a placeholder of any kind.
func Unknown(value any) bool { return Placeholders{Variables: true, Marks: true}.In(value) }

// variable is the start of an expression that Flux or Argo CD replaces. A field may have only a
// part of it, or a shortened one.
var variable = regexp.MustCompile(`\$\{#?[A-Za-z_]\w*([:=/#%,^}-]|$)`)

// HasVariable reports whether a text has a variable of Flux or Argo CD: ${name}, with or without a default.
func HasVariable(text string) bool { return strings.Contains(text, "${") && variable.MatchString(text) }

// IsPlaceholder reports whether a whole text is unknown, not only some values of the document that it holds.
func IsPlaceholder(text string) bool {
	onlyVariable := strings.HasPrefix(text, "${") && strings.IndexByte(text, '}') == len(strings.TrimSpace(text))-1
	return onlyVariable || strings.HasPrefix(text, sopsStart) || pluginReferenceAt(text) == 0
}
