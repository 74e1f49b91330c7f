package finding_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const secret = "hunter2"

// fillWithSecret writes the secret into every string below a value, except the labels of details.
func fillWithSecret(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(secret)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillWithSecret(v.Index(0))
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() && field.Name != "Label" {
				fillWithSecret(v.Field(i))
			}
		}
	}
}

func TestNoPrintedFieldEscapesAMask(t *testing.T) {
	f := finding.Fault{Severity: finding.Warning}
	fillWithSecret(reflect.ValueOf(&f).Elem())
	original := f.Text()

	for name, hidden := range map[string]finding.Fault{
		"MapText":  f.MapText(func(string) string { return "[masked]" }),
		"WithText": f.WithText("withheld"),
	} {
		printed := fmt.Sprint(hidden.Text(), hidden.Explanation().Layout(), hidden.WarningReason(), hidden.GapRemedy())
		if strings.Contains(printed, secret) {
			t.Errorf("%s leaves %s", name, printed)
		}
	}
	if !strings.Contains(original, secret) || f.Text() != original {
		t.Errorf("the original was %q, and is now %q", original, f.Text())
	}
}

func TestCopiesOfAFindingShareNoParts(t *testing.T) {
	extend := func(f finding.Fault, text string) finding.Fault {
		return f.WithNote(text).WithFix(finding.Fix{Do: text}).WithSource(text)
	}
	common := extend(extend(extend(finding.Fault{}, "a"), "b"), "c")

	first := extend(common, "first")
	extend(common, "second")
	if strings.Count(first.Text(), "first") != 3 {
		t.Errorf("got %q", first.Text())
	}
}

func TestFindingsThatDifferInOnePartAreNoDuplicates(t *testing.T) {
	f := finding.Fault{Message: "is wrong"}
	distinct := []finding.Fault{f, f.WithNote("a"), f.WithFix(finding.Fix{Copy: "b"}), f.WithSource("c")}

	got := finding.Verdict{Faults: slices.Repeat(distinct, 2)}.Sorted().Faults
	if len(got) != len(distinct) {
		t.Errorf("got %v", got)
	}
}

func TestAGapKeepsTheAdviceOfItsFinding(t *testing.T) {
	f := finding.Fault{Remedy: "set a host"}.AsGap(finding.NotRendered, "list the clusters")
	if f.RemedyText() != "set a host, or list the clusters" || f.GapRemedy() != "list the clusters" {
		t.Errorf("got %q, and %q for the summary", f.RemedyText(), f.GapRemedy())
	}
}
