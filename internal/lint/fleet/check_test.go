package fleet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const password = "x7Kq92LmPz4Rt8"

// byName checks a Thing as its name says.
type byName struct{ lint.Checker }

func (byName) Kinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{{Group: "example.com", Version: "v1", Kind: "Thing"}}
}

func (byName) Namespaced(string) bool { return true }

func (byName) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	switch req.Object.GetName() {
	case "fails":
		return nil, errors.New("the disk is gone")
	case "panics":
		panic("oops")
	case "quotes":
		return []lint.Outcome{{Faults: []finding.Fault{{Code: finding.FieldInvalid, Message: "cannot use " + password}}}}, nil
	case "hangs":
		<-ctx.Done()
	}
	return []lint.Outcome{{Faults: []finding.Fault{{Code: finding.FieldInvalid, Field: "metadata.name", Message: "wrong"}}}}, nil
}

func things(t *testing.T, file string, names ...string) []*lint.Entry {
	t.Helper()
	var text []byte
	for _, name := range names {
		text = fmt.Appendf(text, "apiVersion: example.com/v1\nkind: Thing\nmetadata: {name: %s}\n---\n", name)
	}
	snapshot, err := repo.Load(t.Context(), fstest.MapFS{file: {Data: text}}, []string{"."}, repo.Options{})
	if err != nil {
		t.Fatal(err)
	}
	result, err := Run(t.Context(), snapshot, lint.Options{Checkers: lint.Checkers{byName{}}, Cluster: func(string) lint.Target { return lint.Target{} }})
	if err != nil {
		t.Fatal(err)
	}
	return result.Entries
}

func TestAFailedCheckDoesNotStopTheOthers(t *testing.T) {
	var got []string
	for _, e := range things(t, "in.yaml", "fails", "panics", "a") {
		got = append(got, fmt.Sprint(e.Findings[0].Position.Line, " ", e.Findings[0].Code, " ", e.Failure))
	}
	want := []string{"1 CheckFailed the disk is gone", "5 CheckFailed the check stopped unexpectedly: oops", "11 FieldInvalid <nil>"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFingerprintsDependOnTheResourceNotOnItsPosition(t *testing.T) {
	before, after := things(t, "in.yaml", "a"), things(t, "moved.yaml", "b", "a")
	if a := before[0].Findings[0].Fingerprint; a != after[1].Findings[0].Fingerprint || a == after[0].Findings[0].Fingerprint {
		t.Errorf("before %v, after %v and %v", before[0].Findings, after[0].Findings, after[1].Findings)
	}
}

func TestACheckThatDoesNotEndIsAbandoned(t *testing.T) {
	deadline, u := make(chan time.Time), &unstructured.Unstructured{}
	close(deadline)
	u.SetName("hangs")
	check := func(ctx context.Context) ([]lint.Outcome, error) { return byName{}.Check(ctx, lint.Request{Object: u}) }
	if _, err := runWithDeadline(t.Context(), deadline, check); !errors.Is(err, errTimedOut) {
		t.Errorf("got %v", err)
	}
}

func TestAPanicOfAClusterCheckIsAFinding(t *testing.T) {
	entries := things(t, "a.yaml", "first", "second")
	cluster := &clusterState{Cluster: lint.Cluster{Entries: entries}}
	if err := cluster.runCheck(t.Context(), func(context.Context, *lint.Cluster) error { panic("oops") }); err != nil {
		t.Fatal(err)
	}
	err := lint.ForEachEntry(t.Context(), entries[1:], func(*lint.Entry) { panic("oops") })
	for _, e := range entries {
		if err != nil || e.Failure == nil || e.Findings[len(e.Findings)-1].Code != finding.CheckFailed {
			t.Errorf("%s has the failure %v and the findings %v; error %v", e.Resource, e.Failure, e.Findings, err)
		}
	}
}

func TestTheFindingsOfASurveyAreMaskedBeforeTheyArePrinted(t *testing.T) {
	const text = "apiVersion: example.com/v1\nkind: Thing\nmetadata: {name: quotes}\n---\n" +
		"apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {password: " + password + "}\n"
	snapshot, err := repo.Load(t.Context(), fstest.MapFS{"a.yaml": {Data: []byte(text)}}, []string{"."}, repo.Options{})
	if err != nil {
		t.Fatal(err)
	}
	surveyed := New(snapshot, lint.Options{Checkers: lint.Checkers{byName{}}, Cluster: func(string) lint.Target { return lint.Target{} }})
	if _, err := surveyed.Survey(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := report.Lines(surveyed.Result().Entries...)[0].Message; got != "cannot use [masked]" {
		t.Errorf("got %q", got)
	}
}
