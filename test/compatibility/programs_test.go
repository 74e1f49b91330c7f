package compatibility_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file describes the programs for TestReleasedInterfacesStillExist, in lines such as
// "command portcullis validate --charts" and "code VersionDowngrade".

var (
	// flagLine captures "-o" and "output" in the line "  -o, --output string". The shorthand is optional.
	flagLine = regexp.MustCompile(`(?m)^ {2,6}(?:(-\w), )?--?([a-z][a-z-]*)`)

	// commandList captures the indented lines below "Commands:". Below any other heading, it captures them only if
	// each has a name and a description, as in a group of commands.
	commandList = regexp.MustCompile(`(?i:commands):\n((?:  \S.*\n)+)|:\n((?:  [a-z]+ {2,}[A-Z].*\n)+)`)
)

// flagFeatures lists the commands and flags in the help of programs.
func flagFeatures(t *testing.T, programs ...string) []string {
	t.Helper()
	var features []string
	for _, file := range programs {
		features = append(features, commandFeatures(t, filepath.Dir(file), filepath.Base(file))...)
	}
	return features
}

// commandFeatures lists a command, its flags and all its subcommands. The first word is a program in the folder bin.
func commandFeatures(t *testing.T, bin string, command ...string) []string {
	t.Helper()
	help := run(t, bin, "./"+command[0], slices.Concat(command[1:], []string{"--help"})...)
	prefix := "command " + strings.Join(command, " ")
	features := []string{prefix}

	for _, match := range flagLine.FindAllStringSubmatch(help, -1) {
		shorthand, name := match[1], match[2]
		features = append(features, prefix+" --"+name)
		if shorthand != "" {
			features = append(features, prefix+" "+shorthand+" = --"+name)
		}
	}

	for _, list := range commandList.FindAllStringSubmatch(help, -1) {
		for line := range strings.Lines(list[1] + list[2]) {
			name := strings.Fields(line)[0]
			subcommand := append(slices.Clone(command), name)
			features = append(features, commandFeatures(t, bin, subcommand...)...)
		}
	}
	return features
}

// nameFeatures lists the finding codes, metrics and environment variables that the source declares.
func nameFeatures(t *testing.T, root string) []string {
	t.Helper()
	patterns := map[string]*regexp.Regexp{
		"code ":     regexp.MustCompile(`Code = "(\w+)"`),
		"metric ":   regexp.MustCompile(`"((?:portcullis|harbor_operator)_[a-z_]+)"`),
		"variable ": regexp.MustCompile(`\tenv\w+ += "([A-Z_]+)"`),
	}

	var features []string
	for _, name := range sourceFiles(t, root, "cmd", "internal") {
		text, err := os.ReadFile(filepath.Join(root, name))
		must(t, err)
		for kind, pattern := range patterns {
			for _, match := range pattern.FindAllSubmatch(text, -1) {
				features = append(features, kind+string(match[1]))
			}
		}
	}
	return features
}
