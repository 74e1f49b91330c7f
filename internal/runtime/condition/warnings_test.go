package condition

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func unknownKey(field, message string) finding.Fault {
	return finding.Fault{Severity: finding.Warning, Code: finding.UnknownValue, Field: field, Message: message}
}

// stored returns the condition that the warnings set.
func stored(warnings Warnings) *metav1.Condition {
	return &warnings.Set(nil, Pass{Now: later})[0]
}

func TestWarningsHaveOneLineEachWithTheirCode(t *testing.T) {
	noRoute := finding.Fault{Code: finding.NoRoute, Field: "spec.b", Message: "quotes\ntwo lines"}

	got := stored(Warnings{Findings: []finding.Fault{unknownKey("spec.a", "unknown key"), noRoute}}).Message

	if want := "spec.a: unknown key [UnknownValue]\nspec.b: quotes two lines [NoRoute]"; got != want {
		t.Errorf("message = %q, want %q", got, want)
	}
}

func TestWarningsBeyondTheLimitOfTheCRDAreCountedAndSendNoEvent(t *testing.T) {
	var warnings Warnings
	for i := range 40 {
		warnings.Findings = append(warnings.Findings, unknownKey(fmt.Sprint("spec.", i), strings.Repeat("x", 1000)))
	}

	current := stored(warnings)

	if size := len(current.Message); size > 32768 {
		t.Errorf("the message has %d bytes, want at most 32768", size)
	}
	lines := strings.Split(current.Message, "\n")
	listed := len(lines) - 1
	want := fmt.Sprintf("%d more findings are not listed [TooManyFaults]", 40-listed)
	if listed < 30 || lines[listed] != want {
		t.Errorf("%d lines end in %q, want at least 30 and then %q", listed, lines[listed], want)
	}
	if event := warnings.DescribeNew(current, current); event != "" {
		t.Errorf("event of an unchanged condition = %q, want none", event)
	}
}

func TestAnEventNamesOnlyNewWarnings(t *testing.T) {
	const (
		lineOfA = "spec.a: chart 10.3.0 ignores it [UnknownValue]"
		lineOfB = "spec.b: unknown key [UnknownValue]"
	)
	findings := []finding.Fault{unknownKey("spec.a", "chart 10.3.0 ignores it"), unknownKey("spec.b", "unknown key")}
	olderChart := "spec.a: chart 10.2.4 ignores it [UnknownValue]\n" + lineOfB

	tests := []struct {
		name           string
		previous       string
		ignoreVersions bool
		want           string
	}{
		{name: "the first warnings", want: lineOfA + "; " + lineOfB},
		{name: "one more", previous: lineOfA, want: lineOfB},
		{name: "one fewer", previous: lineOfA + "\n" + lineOfB + "\nspec.c: unknown key [UnknownValue]"},
		{name: "another chart version", previous: olderChart, ignoreVersions: true},
		{name: "another version where versions count", previous: olderChart, want: lineOfA},
		{name: "the message of an earlier operator", previous: "spec.a: chart 10.3.0 ignores it; spec.b: unknown key"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			warnings := Warnings{Findings: findings, IgnoreVersions: tt.ignoreVersions}

			got := warnings.DescribeNew(&metav1.Condition{Message: tt.previous}, stored(warnings))

			if got != tt.want {
				t.Errorf("event = %q, want %q", got, tt.want)
			}
		})
	}
}

// Operators up to 265b9eb3 joined warnings with semicolons, wrote no codes, and kept the line breaks of a quoted error.
func TestSplitWarningsKeepsTheMessageOfAnEarlierOperatorWhole(t *testing.T) {
	earlier := metav1.Condition{
		Type:    "ConfigWarning",
		Status:  metav1.ConditionTrue,
		Reason:  "ConfigWarning",
		Message: "spec.a[0]: unknown key; spec.b: the template fails:\nfirst line\nsecond line",
	}

	got := SplitWarnings(earlier)

	if want := []metav1.Condition{earlier}; !slices.Equal(got, want) {
		t.Errorf("SplitWarnings() = %+v, want %+v", got, want)
	}
}
