package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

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

func skip(test, reason string) string {
	return fmt.Sprintf(`
{"Action":"output","Package":"a","Test":%[1]q,"Output":"    a_test.go:8: an earlier line\n"}
{"Action":"output","Package":"a","Test":%[1]q,"Output":"    a_test.go:9: %[2]s\n"}
{"Action":"output","Package":"a","Test":%[1]q,"Output":"--- SKIP: %[1]s (0.00s)\n"}
{"Action":"skip","Package":"a","Test":%[1]q}`, test, reason)
}

func TestSkipsAreCountedByReasonAndFailuresAreNamed(t *testing.T) {
	got, err := summarize(t, skip("TestA", "no helm")+skip("TestB", "no ruby")+skip("TestC", "no ruby")+`
{"Action":"pass","Package":"a","Test":"TestD"}
{"Action":"fail","Package":"a","Test":"TestE"}
{"Action":"fail","Package":"a"}
{"Action":"fail","Package":"uncompiled"}
{"Action":"skip","Package":"untested"}`)
	want := `== 1 tests passed, 2 failed, 3 skipped (named in skipped.txt)
    2 skipped: no ruby
    1 skipped: no helm
FAILED: a TestE
FAILED: uncompiled
`
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}

func TestRareReasonsAreCountedTogetherAndListedInTheFile(t *testing.T) {
	var events strings.Builder
	for i := range 9 {
		events.WriteString(skip(fmt.Sprint("Test", i), fmt.Sprint("reason ", i)))
	}
	if got, err := summarize(t, events.String()); err != nil || !strings.HasSuffix(got, "reason 5\n    3 skipped for other reasons\n") {
		t.Errorf("%v\n%s", err, got)
	}
	if list, err := os.ReadFile("skipped.txt"); err != nil || !strings.HasSuffix(string(list), "reason 8\n  a Test8\n") {
		t.Errorf("%v\n%s", err, list)
	}
}

func TestResultsThatAreCutOffAreAnError(t *testing.T) {
	if _, err := summarize(t, `{"Action":"pa`); err == nil || !strings.Contains(err.Error(), "unit.json") {
		t.Errorf("got %v", err)
	}
}
