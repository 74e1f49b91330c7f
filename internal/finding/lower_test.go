package finding_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestLowerRecordsTheFirstReasonAndSaysEachOnce(t *testing.T) {
	wrong, warning := finding.Fault{Message: "is wrong"}, finding.Fault{Severity: finding.Warning, Message: "is odd"}
	for name, c := range map[string]struct {
		got             finding.Fault
		message, reason string
	}{
		"a clause":            {wrong.Lower(finding.Because("it may change")), "is wrong; it may change", "it may change"},
		"an exception":        {wrong.Lower(finding.Unless("it moved")), "is wrong, unless it moved", "unless it moved"},
		"a condition":         {wrong.Lower(finding.If("both apply")), "is wrong, if both apply", "if both apply"},
		"a reason it has":     {wrong.Lower(finding.Because("is wrong")), "is wrong", "is wrong"},
		"two reasons":         {wrong.Lower(finding.If("a")).Lower(finding.Unless("b")), "is wrong, if a, unless b", "if a"},
		"a warning by itself": {warning.Lower(finding.Unless("b")), "is odd, unless b", ""},
	} {
		if c.got.Severity != finding.Warning || c.got.Text() != c.message || c.got.WarningReason() != c.reason {
			t.Errorf("%s: got %s %q with the reason %q", name, c.got.Severity, c.got.Text(), c.got.WarningReason())
		}
	}
}

func TestAReasonShowsNoMoreThanItsMessage(t *testing.T) {
	f := finding.Fault{Message: "is wrong"}.Lower(finding.Because("hunter2 is not known"))
	if got := f.WithoutReason().Text(); got != "is wrong" {
		t.Errorf("the message was %q", got)
	}
	f.Notes[0] = strings.ReplaceAll(f.Notes[0], "hunter2", "[masked]")
	if got := f.WarningReason(); got != "[masked]" {
		t.Errorf("a masked message has the reason %q", got)
	}
	f.Severity = finding.Error
	if got := f.WarningReason(); got != "" {
		t.Errorf("a finding that is raised again has the reason %q", got)
	}
}
