package compatibility_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file describes the programs for TestReleasedInterfacesStillExist, in lines such as
// "command portcullis validate --charts", "variable HELM_CHARTS" and "code VersionDowngrade".

var (
	// flagLine captures "-o" and "output" in the line "  -o, --output string". The shorthand is optional.
	flagLine = regexp.MustCompile(`(?m)^ {2,6}(?:(-\w), )?--?([a-z][a-z-]*)`)

	// commandList captures the indented lines below "Commands:". Below any other heading, it captures them only if
	// each has a name and a description, as in a group of commands.
	commandList = regexp.MustCompile(`(?i:commands):\n((?:  \S.*\n)+)|:\n((?:  [a-z]+ {2,}[A-Z].*\n)+)`)

	// variableLine captures a name below "Environment variables:" in the manager's help.
	variableLine = regexp.MustCompile(`(?m)^  ([A-Z][A-Z0-9_]+)$`)
)

// cliFeatures lists the commands and flags in the CLI's help, and the second names that the manual gives to commands.
func cliFeatures(t *testing.T, cli string) []string {
	t.Helper()
	features := commandFeatures(t, cli)
	for _, alias := range []string{"lint", "check", "upgrade plan", "secrets plan"} {
		features = append(features, commandFeatures(t, cli, strings.Fields(alias)...)...)
	}
	return features
}

// managerFeatures lists the flags and environment variables in the manager's help.
func managerFeatures(t *testing.T, manager string) []string {
	t.Helper()
	features := commandFeatures(t, manager)
	for _, match := range variableLine.FindAllStringSubmatch(run(t, manager, "--help"), -1) {
		features = append(features, "variable "+match[1])
	}
	return features
}

// commandFeatures lists a command of a program, its flags and all its subcommands.
func commandFeatures(t *testing.T, program string, command ...string) []string {
	t.Helper()
	help := run(t, program, slices.Concat(command, []string{"--help"})...)
	prefix := strings.Join(slices.Concat([]string{"command", filepath.Base(program)}, command), " ")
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
			features = append(features, commandFeatures(t, program, subcommand...)...)
		}
	}
	return features
}

// nameFeatures lists the finding codes and metrics that the source declares.
func nameFeatures(t *testing.T) []string {
	t.Helper()
	patterns := map[string]*regexp.Regexp{
		"code ":   regexp.MustCompile(`\bCode = "(\w+)"`),
		"metric ": regexp.MustCompile(`[\s(]"((?:portcullis|harbor_operator)_[a-z_]+)"`), // Not in a struct tag.
	}

	var features []string
	for _, name := range sourceFiles(t, "cmd", "internal") {
		text := readFile(t, name)
		for kind, pattern := range patterns {
			for _, match := range pattern.FindAllSubmatch(text, -1) {
				features = append(features, kind+string(match[1]))
			}
		}
	}
	return features
}
