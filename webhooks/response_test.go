package webhooks

import (
	"fmt"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func warning(field, message string) finding.Fault {
	return finding.Fault{Severity: finding.Warning, Code: finding.UnknownValue, Field: field, Message: message}
}

func TestWarnings(t *testing.T) {
	long := strings.Repeat("a", 700)
	cases := map[string]struct {
		faults []finding.Fault
		want   []string
	}{
		"none":                               {},
		"a field":                            {[]finding.Fault{warning("spec.x", "is not known")}, []string{"spec.x: is not known [UnknownValue]"}},
		"no field":                           {[]finding.Fault{warning("", "the object is odd")}, []string{"the object is odd [UnknownValue]"}},
		"faults that refuse are no warnings": {[]finding.Fault{{Field: "spec.x"}}, nil},
		"a text of several lines becomes one, or the API server would drop it": {
			[]finding.Fault{warning("spec", "the chart says:\n\tone\r\n  two\x00")}, []string{"spec: the chart says: one two [UnknownValue]"}},
		"a text that is no UTF-8 is made so": {[]finding.Fault{warning("spec", "found \xff")}, []string{"spec: found ? [UnknownValue]"}},
		"what does not fit is counted": {
			[]finding.Fault{warning("a", long), warning("b", long), warning("c", long), warning("d", long), warning("e", long), warning("f", long), warning("g", long)},
			[]string{
				"a: " + long + " [UnknownValue]", "b: " + long + " [UnknownValue]", "c: " + long + " [UnknownValue]",
				"d: " + long + " [UnknownValue]", "e: " + long + " [UnknownValue]",
				"2 more warnings are not shown: portcullis validate shows them all",
			}},
		"a very long one is cut and leaves room": {
			[]finding.Fault{warning("a", strings.Repeat("ä", 9000)), warning("b", "is short")},
			[]string{"a: " + strings.Repeat("ä", 1017) + " ...", "b: is short [UnknownValue]"}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, warnings(finding.Verdict{Faults: c.faults})); diff != "" {
				t.Errorf("warnings (-want +got):\n%s", diff)
			}
		})
	}
}

// The API server cuts warnings whose sum is over its limit, and drops one it cannot put into a header.
func TestWarningsNeverPassWhatTheAPIServerTakes(t *testing.T) {
	for n := range 60 {
		var faults []finding.Fault
		for i := range n {
			faults = append(faults, warning(fmt.Sprintf("spec.chart.values.key%d", i), strings.Repeat("wört\n", i*n%200)))
		}
		sum := 0
		for _, text := range warnings(finding.Verdict{Faults: faults}) {
			sum += utf8.RuneCountInString(text)
			if strings.ContainsFunc(text, unicode.IsControl) || !utf8.ValidString(text) {
				t.Errorf("%q cannot stand in a header", text)
			}
		}
		if sum > 4096 {
			t.Errorf("%d warnings have %d characters", n, sum)
		}
	}
}

func TestTheLinesOfAFaultStayTogether(t *testing.T) {
	got := refusal(object(t, good), finding.Verdict{Faults: []finding.Fault{{Code: finding.RenderFailed, Field: "spec", Message: "the chart says:\none\ntwo"}}})
	want := "GitLabCore \"gitlab\" has 1 error:\n\n* spec [RenderFailed]\n  the chart says:\n    | one\n    | two"
	if diff := cmp.Diff(want, got.Result.Message); diff != "" {
		t.Errorf("message (-want +got):\n%s", diff)
	}
}

func TestAListThatWasCutSaysSo(t *testing.T) {
	faults := []finding.Fault{{Code: finding.FieldInvalid, Field: "spec.a", Message: "is wrong"}, {Code: finding.FieldInvalid, Field: "spec.b", Message: "is wrong"}, {Code: finding.TooManyFaults, Message: "7 more findings are not listed"}}
	got := refusal(object(t, good), finding.Verdict{Faults: faults})
	want := "GitLabCore \"gitlab\" has more than 2 errors:\n\n* spec.a [FieldInvalid]\n  is wrong\n\n" +
		"* spec.b [FieldInvalid]\n  is wrong\n\n* [TooManyFaults]\n  7 more findings are not listed"
	if diff := cmp.Diff(want, got.Result.Message); diff != "" {
		t.Errorf("message (-want +got):\n%s", diff)
	}
}

func TestAnAnswerNamesTheStandInOnce(t *testing.T) {
	wrong := finding.Fault{Message: "is wrong", StandIn: true}
	odd := wrong.Lower(finding.Because("it may change"))

	for _, faults := range [][]finding.Fault{{wrong, wrong}, {odd, odd}, {odd, wrong}} {
		got := (&Handler{Warn: true}).answer(object(t, good), finding.Verdict{Faults: faults})
		if text := fmt.Sprint(got.Warnings, got.Result.Message); strings.Count(text, "stand-in") != 1 {
			t.Errorf("the answer is %s", text)
		}
	}
}
