package deploy

import "strings"

// ShellQuote quotes a name for a command that a person pastes into a shell. An ordinary name stays unquoted.
func ShellQuote(name string) string {
	const safeCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:/@+=,"

	isSafe := strings.Trim(name, safeCharacters) == ""
	if isSafe {
		return name
	}
	return "'" + strings.ReplaceAll(name, "'", `'\''`) + "'"
}
