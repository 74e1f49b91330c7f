package main

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSpecsAreCountedWithoutThoseThatAFilterLeftOut(t *testing.T) {
	const report = `[
{"SuitePath": "upgrades", "SpecReports": [
  {"LeafNodeType": "It", "LeafNodeText": "passes", "State": "passed"},
  {"LeafNodeType": "It", "LeafNodeText": "fails", "State": "failed", "Failure": {"Message": "no Job"}},
  {"LeafNodeType": "It", "LeafNodeText": "skips", "State": "skipped", "Failure": {"Message": "no helm"}},
  {"LeafNodeType": "It", "LeafNodeText": "is left out", "State": "skipped"},
  {"LeafNodeType": "ReportAfterSuite", "State": "passed"}
]},
{"SuitePath": "uncompiled"}
]`
	t.Chdir(t.TempDir())
	if err := os.WriteFile("suites.ginkgo", []byte(report), 0o600); err != nil {
		t.Fatal(err)
	}

	var got strings.Builder
	if err := run(".", &got); err != nil {
		t.Fatal(err)
	}

	want := `== 1 tests passed, 2 failed, 1 skipped (named in skipped.txt)
    1 skipped: no helm
FAILED: fails
FAILED: uncompiled
`
	if diff := cmp.Diff(want, got.String()); diff != "" {
		t.Errorf("summary (-want +got):\n%s", diff)
	}
}
