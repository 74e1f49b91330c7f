package fleet

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const password = "x7Kq92LmPz4Rt8"

func TestFailedCheckDoesNotStopTheOthers(t *testing.T) {
	type outcome struct {
		Line    int
		Code    finding.Code
		Failure string
	}

	entries := checkThings(t, "in.yaml", "fails", "panics", "a")

	got := make([]outcome, len(entries))
	for i, entry := range entries {
		got[i] = outcome{Line: entry.Findings[0].Position.Line, Code: entry.Findings[0].Code}
		if entry.Failure != nil {
			got[i].Failure = entry.Failure.Error()
		}
	}
	want := []outcome{
		{Line: 1, Code: finding.CheckFailed, Failure: "the disk is gone"},
		{Line: 5, Code: finding.CheckFailed, Failure: "the check stopped unexpectedly: oops"},
		{Line: 11, Code: finding.FieldInvalid},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("outcomes (-want +got):\n%s", diff)
	}
}

func TestFingerprintsDependOnTheResourceNotOnItsPosition(t *testing.T) {
	original := checkThings(t, "in.yaml", "a")[0].Findings[0]

	entries := checkThings(t, "moved.yaml", "b", "a")

	other, moved := entries[0].Findings[0], entries[1].Findings[0]
	if moved.Fingerprint != original.Fingerprint {
		t.Errorf("fingerprint after the move = %q, want %q", moved.Fingerprint, original.Fingerprint)
	}
	if other.Fingerprint == original.Fingerprint {
		t.Errorf("two resources share the fingerprint %q, want different ones", other.Fingerprint)
	}
}

func TestHangingCheckIsAbandonedAtItsDeadline(t *testing.T) {
	expired := make(chan time.Time)
	close(expired)
	thing := &unstructured.Unstructured{}
	thing.SetName("hangs")

	_, err := runWithDeadline(t.Context(), expired, func(ctx context.Context) ([]lint.Outcome, error) {
		return fakeChecker{}.Check(ctx, lint.Request{Object: thing})
	})

	if !errors.Is(err, errTimedOut) {
		t.Errorf("runWithDeadline() error = %v, want %v", err, errTimedOut)
	}
}

func TestPanicInAClusterCheckBecomesAFinding(t *testing.T) {
	entries := checkThings(t, "a.yaml", "first", "second")
	cluster := &clusterState{Entries: entries}

	// A panic of the whole check is reported on the first entry, and a panic about one entry on that entry.
	if err := cluster.runCheck(t.Context(), func(context.Context, *lint.Cluster) error { panic("oops") }); err != nil {
		t.Fatalf("checking the cluster: %v", err)
	}
	if err := lint.ForEachEntry(t.Context(), entries[1:], func(*lint.Entry) { panic("oops") }); err != nil {
		t.Fatalf("checking the second entry: %v", err)
	}

	for _, entry := range entries {
		if entry.Failure == nil {
			t.Errorf("%s: Failure = nil, want the panic", entry.Resource)
		}
		if got := entry.Findings[len(entry.Findings)-1].Code; got != finding.CheckFailed {
			t.Errorf("%s: last finding = %s, want %s", entry.Resource, got, finding.CheckFailed)
		}
	}
}

func TestFindingsOfASurveyAreMaskedBeforeTheyArePrinted(t *testing.T) {
	snapshot := loadFile(t, "a.yaml", `apiVersion: example.com/v1
kind: Thing
metadata: {name: quotes}
---
apiVersion: v1
kind: Secret
metadata: {name: db}
stringData: {password: `+password+`}
`)
	surveyed := New(snapshot, fakeCheckerOptions())

	if _, err := surveyed.Survey(t.Context()); err != nil {
		t.Fatalf("Survey() error = %v", err)
	}

	lines := report.Lines(surveyed.Result().Entries...)
	if got, want := lines[0].Message, "cannot use [masked]"; got != want {
		t.Errorf("message = %q, want %q", got, want)
	}
}

// checkThings runs fakeChecker on a file with one Thing of four lines for each name.
func checkThings(t *testing.T, file string, names ...string) []*lint.Entry {
	t.Helper()

	var text []byte
	for _, name := range names {
		text = fmt.Appendf(text, "apiVersion: example.com/v1\nkind: Thing\nmetadata: {name: %s}\n---\n", name)
	}

	result, err := Run(t.Context(), loadFile(t, file, string(text)), fakeCheckerOptions())
	if err != nil {
		t.Fatalf("checking the file: %v", err)
	}

	return result.Entries
}

// loadFile returns a repository with one file.
func loadFile(t *testing.T, file, text string) *repo.Snapshot {
	t.Helper()

	snapshot, err := repo.Load(t.Context(), fstest.MapFS{file: {Data: []byte(text)}}, []string{"."}, repo.Options{})
	if err != nil {
		t.Fatalf("loading the repository: %v", err)
	}

	return snapshot
}

// fakeCheckerOptions makes fakeChecker the only checker.
func fakeCheckerOptions() lint.Options {
	return lint.Options{
		Checkers: lint.Checkers{fakeChecker{}},
		Cluster:  func(string) lint.Target { return lint.Target{} },
	}
}

// fakeChecker fails, panics, quotes the password or hangs if a Thing has that name. Otherwise it reports the name.
type fakeChecker struct{ lint.Checker }

func (fakeChecker) Kinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{{Group: "example.com", Version: "v1", Kind: "Thing"}}
}

func (fakeChecker) Namespaced(string) bool { return true }

func (fakeChecker) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	switch req.Object.GetName() {
	case "fails":
		return nil, errors.New("the disk is gone")
	case "panics":
		panic("oops")
	case "quotes":
		fault := finding.Fault{Code: finding.FieldInvalid, Message: "cannot use " + password}
		return []lint.Outcome{{Faults: []finding.Fault{fault}}}, nil
	case "hangs":
		<-ctx.Done()
	}
	fault := finding.Fault{Code: finding.FieldInvalid, Field: "metadata.name", Message: "wrong"}
	return []lint.Outcome{{Faults: []finding.Fault{fault}}}, nil
}
