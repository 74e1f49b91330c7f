package sourcetext

import (
	"regexp"
	"testing"
)

const (
	programs = `kubectl|‹kubectl›|portcullis|helm|helmfile|git|kustomize|flux|argocd|sops|gpg|gitlab-rake|task`

	// word has variables and quoted parts. It ends before a punctuation mark that a space follows.
	word = `(?:‹[^›]*›|'[^' ]*'|[,:]?[^\s,:;"'()‹` + "`" + `])+`

	// commandStart is the start of a text, a line or a quotation, or a colon or the word "run".
	commandStart = `(?:^ *|["'` + "`" + `]|: |\brun )`

	// separator is spaces, or a pipe that continues on the next line.
	separator = `(?: \|\n +| +)`
)

// command matches a program's name where a command can begin, and the words up to the end of that clause.
var command = regexp.MustCompile(`(?m)` + commandStart + `((?:` + programs + `)(?:` + separator + word + `)+)`)

// Commands returns the shell commands in the Texts.
func Commands(tb testing.TB, root string) []Text {
	tb.Helper()

	var commands []Text
	for _, text := range Texts(tb, root) {
		for _, match := range command.FindAllStringSubmatch(text.Template, -1) {
			commands = append(commands, Text{File: text.File, Template: match[1]})
		}
	}
	return commands
}
