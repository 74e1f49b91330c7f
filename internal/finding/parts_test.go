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

// The finding is filled by reflection, so that a field that is added later is covered too.
func TestMaskingAFindingReachesEveryPrintedField(t *testing.T) {
	original := finding.Fault{Severity: finding.Warning}
	fillWithSecret(reflect.ValueOf(&original).Elem())
	originalText := original.Text()
	if !strings.Contains(originalText, secret) {
		t.Fatalf("Text() before masking = %q, want it to contain %q", originalText, secret)
	}

	maskedByMethod := map[string]finding.Fault{
		"MapText":  original.MapText(func(string) string { return "[masked]" }),
		"WithText": original.WithText("withheld"),
	}

	for method, masked := range maskedByMethod {
		printed := fmt.Sprint(masked.Text(), masked.Explanation().Layout(), masked.WarningReason(), masked.GapRemedy())
		if strings.Contains(printed, secret) {
			t.Errorf("after %s, the finding prints %q, want it not to reveal %q", method, printed, secret)
		}
	}
	if got := original.Text(); got != originalText {
		t.Errorf("Text() of the original = %q, want it to stay %q", got, originalText)
	}
}

func TestExtendingOneCopyOfAFindingLeavesAnotherAlone(t *testing.T) {
	// After three appends a slice has spare capacity, which two copies could share.
	var common finding.Fault
	for _, text := range []string{"a", "b", "c"} {
		common = withNoteFixAndSource(common, text)
	}

	first := withNoteFixAndSource(common, "first")
	withNoteFixAndSource(common, "second")

	if got := first.Text(); strings.Count(got, "first") != 3 {
		t.Errorf(`Text() = %q, want "first" as a note, a fix and a source`, got)
	}
}

func TestSortedDropsDuplicatesButKeepsFindingsThatDifferInOnePart(t *testing.T) {
	plain := finding.Fault{Message: "is wrong"}
	distinct := []finding.Fault{
		plain,
		plain.WithNote("a"),
		plain.WithFix(finding.Fix{Copy: "b"}),
		plain.WithSource("c"),
	}
	eachTwice := finding.Verdict{Faults: slices.Repeat(distinct, 2)}

	got := eachTwice.Sorted().Faults

	if len(got) != len(distinct) {
		t.Errorf("Sorted() has %d findings, want %d: %v", len(got), len(distinct), got)
	}
}

// A gap is a finding that says that something could not be checked.
func TestAsGapAddsItsRemedyToThatOfTheFinding(t *testing.T) {
	gap := finding.Fault{Remedy: "set a host"}.AsGap(finding.NotRendered, "list the clusters")

	if got, want := gap.RemedyText(), "set a host, or list the clusters"; got != want {
		t.Errorf("RemedyText() = %q, want %q", got, want)
	}
	if got, want := gap.GapRemedy(), "list the clusters"; got != want {
		t.Errorf("GapRemedy() = %q, want %q", got, want)
	}
}

// withNoteFixAndSource adds the same text to each list of a finding.
func withNoteFixAndSource(fault finding.Fault, text string) finding.Fault {
	return fault.WithNote(text).WithFix(finding.Fix{Do: text}).WithSource(text)
}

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
