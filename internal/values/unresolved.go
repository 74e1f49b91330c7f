package values

import (
	"regexp"
	"strings"
)

var variable = regexp.MustCompile(`\$\{[A-Za-z_]\w*([:=/#%,^-][^}]*)?\}`)

// HasVariable reports whether a text has a variable of Flux or Argo CD: ${name}, with or without a default.
func HasVariable(text string) bool { return strings.Contains(text, "${") && variable.MatchString(text) }

// HasSecretReference reports whether a text holds what only the cluster can read: a value that SOPS encrypted, or a reference of
// argocd-vault-plugin. Unlike a variable, it is replaced whatever applies it.
func HasSecretReference(text string) bool {
	return strings.Contains(text, "ENC[") || strings.Contains(text, "<path:")
}
