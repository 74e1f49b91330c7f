package definition_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// referencing is a GitLabCore with so many entries of valuesFrom; the broken one has a kind that nothing has.
func referencing(t *testing.T, entries, broken int) *unstructured.Unstructured {
	t.Helper()
	u := core(t, static)
	from := make([]any, entries)
	for i := range from {
		from[i] = map[string]any{"kind": "ConfigMap", "name": fmt.Sprint("c", i)}
	}
	if broken < entries {
		from[broken] = map[string]any{"kind": "Pod", "name": "p"}
	}
	u.Object["spec"].(map[string]any)["chart"] = map[string]any{"valuesFrom": from}
	return u
}

func TestALongListIsToldOfAsALongList(t *testing.T) {
	set := build.Definitions(t)
	said := func(entries, broken int) string {
		var all []string
		for _, f := range set.Check(t.Context(), referencing(t, entries, broken), nil) {
			all = append(all, f.Field+": "+f.Message)
		}
		return strings.Join(all, "\n")
	}
	const long = "spec.chart.valuesFrom: must have at most 32 items (found 5000)"
	if got := said(5000, 5000); got != long {
		t.Errorf("got %q", got)
	}
	if got := said(5000, 7); !strings.HasPrefix(got, long) || !strings.Contains(got, "spec.chart.valuesFrom[7].kind: ") {
		t.Errorf("an early broken entry is told of as well: got %q", got)
	}
	if got := said(32, 31); !strings.HasPrefix(got, "spec.chart.valuesFrom[31].kind: ") {
		t.Errorf("in a list within its bound every entry counts: got %q", got)
	}
}

// A list as it was stored is nobody's new mistake, however long it is: the API server lets it pass.
func TestALongListOfYesterdayIsAWarning(t *testing.T) {
	set := build.Definitions(t)
	stored := referencing(t, 5000, 7)
	next := stored.DeepCopy()
	next.Object["spec"].(map[string]any)["edition"] = "ce"
	for _, f := range set.Check(t.Context(), next, stored) {
		if f.Severity != finding.Warning {
			t.Errorf("%s: %s is an error", f.Field, f.Message)
		}
	}
	next = referencing(t, 5000, 8)
	if !(finding.Verdict{Faults: set.Check(t.Context(), next, stored)}).Refused() {
		t.Error("another list passes")
	}
}
