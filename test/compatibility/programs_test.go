package compatibility_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	flagLine = regexp.MustCompile(`(?m)^ {2,6}(?:(-\w), )?--?([a-z][a-z-]*)`)
	// A group of commands has a heading of its own, and a name and a description on each line.
	commandList = regexp.MustCompile(`(?i:commands):\n((?:  \S.*\n)+)|:\n((?:  [a-z]+ {2,}[A-Z].*\n)+)`)
)

// flagFeatures lists the commands and flags in the help of programs.
func flagFeatures(t *testing.T, programs ...string) []string {
	t.Helper()
	var all []string
	for _, file := range programs {
		all = append(all, flagsOf(t, filepath.Dir(file), filepath.Base(file))...)
	}
	return all
}

func flagsOf(t *testing.T, bin string, command ...string) []string {
	t.Helper()
	help := run(t, bin, "./"+command[0], slices.Concat(command[1:], []string{"--help"})...)
	prefix := "command " + strings.Join(command, " ")
	out := []string{prefix}
	for _, match := range flagLine.FindAllStringSubmatch(help, -1) {
		out = append(out, prefix+" --"+match[2])
		if match[1] != "" {
			out = append(out, prefix+" "+match[1]+" = --"+match[2])
		}
	}
	for _, list := range commandList.FindAllStringSubmatch(help, -1) {
		for line := range strings.Lines(list[1] + list[2]) {
			out = append(out, flagsOf(t, bin, slices.Concat(command, strings.Fields(line)[:1])...)...)
		}
	}
	return out
}

// nameFeatures lists the finding codes, metrics and environment variables that the source declares.
func nameFeatures(t *testing.T, root string) []string {
	t.Helper()
	patterns := map[string]*regexp.Regexp{
		"code ":     regexp.MustCompile(`Code = "(\w+)"`),
		"metric ":   regexp.MustCompile(`"((?:portcullis|harbor_operator)_[a-z_]+)"`),
		"variable ": regexp.MustCompile(`\tenv\w+ += "([A-Z_]+)"`),
	}
	var all []string
	for _, name := range sourceFiles(t, root, "cmd", "internal") {
		text, err := os.ReadFile(filepath.Join(root, name))
		must(t, err)
		for kind, pattern := range patterns {
			for _, match := range pattern.FindAllSubmatch(text, -1) {
				all = append(all, kind+string(match[1]))
			}
		}
	}
	return all
}
