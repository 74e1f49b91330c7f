package main

import (
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// docs/reference/cli.md is generated from the help.
func TestEveryVariableIsDocumented(t *testing.T) {
	s, err := readSettings([]string{"--help"}, func(string) (string, bool) { return "", false })
	if err != nil {
		t.Fatal(err)
	}
	var documented []string
	for _, m := range regexp.MustCompile(`(?m)^  ([A-Z_]+)$`).FindAllStringSubmatch(s.help, -1) {
		documented = append(documented, m[1])
	}
	read := []string{"KUBECONFIG"} // controller-runtime reads this one.
	for _, m := range regexp.MustCompile(`(?m)^\tenv\w+ += "([A-Z_]+)"$`).FindAllStringSubmatch(testfile.Text(t, "settings.go"), -1) {
		read = append(read, m[1])
	}
	slices.Sort(documented)
	slices.Sort(read)
	if diff := cmp.Diff(read, documented); diff != "" {
		t.Errorf("the variables and --help differ, -read +documented:\n%s", diff)
	}
}
