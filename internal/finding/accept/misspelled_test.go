package accept_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/finding/accept"
)

// The remedy names the intended code, and TestOnlyTheCodesInTheManualCanBeAccepted shows that this code works.
func TestAMisspelledCodeGetsTheIntendedOne(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))

	for _, code := range accept.Codes() {
		right := string(code)
		at := random.IntN(len(right))
		slips := map[string]string{
			"lower case":       strings.ToLower(right),
			"a missing letter": right[:at] + right[at+1:],
			"a doubled letter": right[:at+1] + right[at:],
		}

		for name, wrong := range slips {
			t.Run(right+" with "+name, func(t *testing.T) {
				if got, want := remedyFor(t, wrong), `did you mean "`+right+`"?`; got != want {
					t.Errorf("remedy for %s = %q, want %q", wrong, got, want)
				}
			})
		}
	}
}

func TestACodeThatExistsIsNeverTakenForAMisspelling(t *testing.T) {
	for _, code := range docs.Codes() {
		if got := remedyFor(t, code); got != "remove the line" {
			t.Errorf("remedy for %s = %q, want to remove the line", code, got)
		}
	}
}

// remedyFor returns the remedy for a line with a code, on a resource without findings.
func remedyFor(t *testing.T, code string) string {
	t.Helper()

	list := accept.Parse(map[string]string{accept.Annotation: code + " " + field})
	warnings := list.Warnings([]finding.Fault{}, neverMissed)
	if len(warnings) != 1 {
		t.Fatalf("warnings for %s = %v, want one", code, warnings)
	}
	return warnings[0].Remedy
}
