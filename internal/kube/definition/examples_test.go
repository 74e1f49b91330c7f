package definition_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/corpus"
)

// told is a fault as the examples write it.
func told(faults []finding.Fault) []corpus.Fault {
	var out []corpus.Fault
	for _, f := range faults {
		out = append(out, corpus.Fault{Severity: f.Severity.String(), Code: string(f.Code), Field: f.Field, Message: f.Text()})
	}
	return out
}

// examples reads the broken files of every kind.
func examples(tb testing.TB) []corpus.Example {
	tb.Helper()
	var out []corpus.Example
	for _, kind := range []string{"gitlabcore", "gitlabsecrets", "siphon", "orbit"} {
		found, err := corpus.Examples(kind)
		if err != nil {
			tb.Fatal(err)
		}
		if len(found) < 30 {
			tb.Fatalf("only %d examples of %s were found", len(found), kind)
		}
		out = append(out, found...)
	}
	return out
}

func TestEveryBrokenFileYieldsExactlyItsFaults(t *testing.T) {
	set := build.Definitions(t)
	for _, e := range examples(t) {
		t.Run(e.Name, func(t *testing.T) {
			checked, unknown := told(set.Check(t.Context(), e.Object, e.Old)), told(set.Unknown(e.Object))
			var wantChecked, wantUnknown []corpus.Fault
			switch e.Want.By {
			case corpus.Definition:
				wantChecked = e.Want.Faults
			case corpus.Strict:
				wantUnknown = e.Want.Faults
			case corpus.Rules:
			default:
				t.Fatalf("nobody is named %q", e.Want.By)
			}
			if diff := cmp.Diff(wantChecked, checked); diff != "" {
				t.Errorf("faults of the definition (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(wantUnknown, unknown); diff != "" {
				t.Errorf("unknown fields (-want +got):\n%s", diff)
			}
		})
	}
}

func TestEveryStoredObjectOfAnExampleIsGood(t *testing.T) {
	set := build.Definitions(t)
	for _, e := range examples(t) {
		if e.Old == nil {
			continue
		}
		if faults := set.Check(t.Context(), e.Old, nil); len(faults) > 0 {
			t.Errorf("%s: the stored object has faults: %v", e.Name, faults)
		}
	}
}

func TestEverySampleIsGood(t *testing.T) {
	set := build.Definitions(t)
	for _, u := range testfile.Objects(t, "../../../config/samples/*.yaml") {
		if !set.Knows(u.GroupVersionKind()) {
			continue
		}
		if faults := append(set.Check(t.Context(), u, nil), set.Unknown(u)...); len(faults) > 0 {
			t.Errorf("%s has faults: %v", u.GetName(), faults)
		}
		if faults := set.Check(t.Context(), u, u); len(faults) > 0 {
			t.Errorf("%s updated to itself has faults: %v", u.GetName(), faults)
		}
		once := set.Default(u)
		if diff := cmp.Diff(once.Object, set.Default(once).Object); diff != "" {
			t.Errorf("defaulting %s twice changes it:\n%s", u.GetName(), diff)
		}
		delete(once.Object, "status") // Nobody writes it, and its default says that the resource was never reconciled.
		if diff := cmp.Diff(u.Object, once.Object); diff != "" {
			t.Errorf("the definition writes a default into %s, which would look like something a person wrote:\n%s", u.GetName(), diff)
		}
	}
}
