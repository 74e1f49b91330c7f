package main

import (
	"flag"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The tables of docs/operator/configure.md: a name, and the default in backquotes where it is not empty.
var (
	flagRow     = regexp.MustCompile("(?m)^\\| `--([a-z-]+)` \\| (?:`([^`]*)`)? *\\| .")
	variableRow = regexp.MustCompile("(?m)^\\| `([A-Z_]+)` \\| (?:`([^`]*)`)? *\\| .")
	variable    = regexp.MustCompile(`(?m)^\tenv\w+ += "([A-Z_]+)"$`)
)

func rows(t *testing.T, row *regexp.Regexp) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, m := range row.FindAllStringSubmatch(testfile.Text(t, "../../docs/operator/configure.md"), -1) {
		out[m[1]] = m[2]
	}
	return out
}

func TestEveryFlagIsDocumentedWithItsDefault(t *testing.T) {
	want := map[string]string{}
	(&settings{}).flags().VisitAll(func(f *flag.Flag) { want[f.Name] = f.DefValue })
	if len(want) < 15 {
		t.Fatalf("found only %d flags", len(want))
	}
	if diff := cmp.Diff(want, rows(t, flagRow)); diff != "" {
		t.Errorf("the flags and docs/operator/configure.md differ, -flags +document:\n%s", diff)
	}
}

func TestEveryVariableIsDocumented(t *testing.T) {
	documented := rows(t, variableRow)
	found := variable.FindAllStringSubmatch(testfile.Text(t, "settings.go"), -1)
	if len(found) < 6 {
		t.Fatalf("found only %d variables", len(found))
	}
	for _, m := range found {
		if _, told := documented[m[1]]; !told {
			t.Errorf("docs/operator/configure.md does not explain %s", m[1])
		}
		delete(documented, m[1])
	}
	for name := range documented {
		t.Errorf("docs/operator/configure.md explains %s, which the manager does not read", name)
	}
}
