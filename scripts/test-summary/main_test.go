package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSkipsAreCountedByReasonAndFailuresAreNamed(t *testing.T) {
	events := skipEvents("TestA", "no helm") + skipEvents("TestB", "no ruby") + skipEvents("TestC", "no ruby") + `
{"Action":"pass","Package":"a","Test":"TestD"}
{"Action":"fail","Package":"a","Test":"TestE"}
{"Action":"fail","Package":"a"}
{"Action":"fail","Package":"uncompiled"}
{"Action":"skip","Package":"untested"}`

	got, err := summarize(t, events)
	if err != nil {
		t.Fatal(err)
	}

	want := `== 1 tests passed, 2 failed, 3 skipped (named in skipped.txt)
    2 skipped: no ruby
    1 skipped: no helm
FAILED: a TestE
FAILED: uncompiled
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("summary (-want +got):\n%s", diff)
	}
}

func TestRareReasonsAreCountedTogetherAndListedInTheFile(t *testing.T) {
	var events strings.Builder
	for i := range 9 {
		events.WriteString(skipEvents(fmt.Sprint("Test", i), fmt.Sprint("reason ", i)))
	}

	got, err := summarize(t, events.String())
	if err != nil {
		t.Fatal(err)
	}

	// The summary has room for six reasons.
	if want := "reason 5\n    3 skipped for other reasons\n"; !strings.HasSuffix(got, want) {
		t.Errorf("summary = %q, want it to end with %q", got, want)
	}

	list, err := os.ReadFile("skipped.txt")
	if err != nil {
		t.Fatal(err)
	}
	if want := "reason 8\n  a Test8\n"; !strings.HasSuffix(string(list), want) {
		t.Errorf("skipped.txt = %q, want it to end with %q", list, want)
	}
}

func TestResultsThatAreCutOffAreAnError(t *testing.T) {
	_, err := summarize(t, `{"Action":"pa`)

	if err == nil || !strings.Contains(err.Error(), "unit.json") {
		t.Errorf("run() error = %v, want one that names unit.json", err)
	}
}

// summarize writes the events of "go test -json" to unit.json in a new working directory, and returns the summary.
func summarize(t *testing.T, events string) (string, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("unit.json", []byte(events), 0o600); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err := run(".", &out)
	return out.String(), err
}

// skipEvents returns the events of a test of package a that logs a line and then skips.
func skipEvents(test, reason string) string {
	return fmt.Sprintf(`
{"Action":"output","Package":"a","Test":%[1]q,"Output":"    a_test.go:8: an earlier line\n"}
{"Action":"output","Package":"a","Test":%[1]q,"Output":"    a_test.go:9: %[2]s\n"}
{"Action":"output","Package":"a","Test":%[1]q,"Output":"--- SKIP: %[1]s (0.00s)\n"}
{"Action":"skip","Package":"a","Test":%[1]q}`, test, reason)
}
