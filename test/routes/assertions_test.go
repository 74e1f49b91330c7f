package routes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

// expectFindings requires exactly the wanted findings, each as "severity code field", in sorted order.
func expectFindings(t *testing.T, faults []finding.Fault, want ...string) {
	t.Helper()

	if got := summarize(faults); !slices.Equal(got, want) {
		t.Errorf("findings = %q, want %q\n%v", got, want, faults)
	}
}

// expectNoFindings requires that there are no findings, apart from those about the chart's RBAC.
func expectNoFindings(t *testing.T, faults []finding.Fault) {
	t.Helper()

	if len(withoutSkippedObjects(faults)) > 0 {
		t.Errorf("findings = %v, want none", faults)
	}
}

// expectMessage requires a finding whose message, as the user reads it, contains a text.
func expectMessage(t *testing.T, faults []finding.Fault, want string) {
	t.Helper()

	if !slices.ContainsFunc(faults, func(fault finding.Fault) bool { return strings.Contains(fault.Text(), want) }) {
		t.Errorf("findings = %v, want one whose message contains %q", faults, want)
	}
}

// expectFindingText requires a text in any field of the findings.
func expectFindingText(t *testing.T, faults []finding.Fault, want string) {
	t.Helper()

	if got := fmt.Sprint(faults); !strings.Contains(got, want) {
		t.Errorf("findings = %s, want them to contain %q", got, want)
	}
}

// expectNoFindingText requires that no finding contains a text.
func expectNoFindingText(t *testing.T, faults []finding.Fault, unwanted string) {
	t.Helper()

	if got := fmt.Sprint(faults); strings.Contains(got, unwanted) {
		t.Errorf("findings = %s, want them not to contain %q", got, unwanted)
	}
}

// expectAdmitted requires that a review has no errors.
func expectAdmitted(t *testing.T, review admit.Review) {
	t.Helper()

	if review.Verdict.Refused() {
		t.Errorf("the request is refused with %v, want it admitted", review.Verdict.Errors())
	}
}

// requireRender stops the test unless the chart was rendered.
func requireRender(t *testing.T, review admit.Review) {
	t.Helper()

	if review.Plan.Rendered == nil {
		t.Fatalf("the chart does not render: %v", review.Verdict.Faults)
	}
}

// expectRendered requires a text in the objects of a component or kind, as fmt prints them: "key:value".
func expectRendered(t *testing.T, review admit.Review, consumer, want string) {
	t.Helper()

	requireRender(t, review)
	if !strings.Contains(configurationsByConsumer(review.Plan.Rendered.Objects)[consumer], want) {
		t.Errorf("the objects of %s lack %q", consumer, want)
	}
}

// summarize returns a sorted line "severity code field" for each finding, apart from those about the chart's RBAC.
func summarize(faults []finding.Fault) []string {
	var lines []string
	for _, fault := range withoutSkippedObjects(faults) {
		switch {
		case fault.Code == finding.RenderFailed:
			lines = append(lines, "error RenderFailed")
		case fault.Severity == finding.Error:
			lines = append(lines, "error "+string(fault.Code)+" "+fault.Field)
		default:
			lines = append(lines, "warning "+string(fault.Code)+" "+fault.Field)
		}
	}

	slices.Sort(lines)
	return lines
}

// withoutSkippedObjects drops the findings about the chart's RBAC, which the operator never applies.
func withoutSkippedObjects(faults []finding.Fault) []finding.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(fault finding.Fault) bool {
		return fault.Code == finding.ObjectSkipped
	})
}

// withCode returns the findings that have one of the codes.
func withCode(faults []finding.Fault, codes ...finding.Code) []finding.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(fault finding.Fault) bool {
		return !slices.Contains(codes, fault.Code)
	})
}

// hasFinding reports whether a review has a finding with a code.
func hasFinding(review admit.Review, code finding.Code) bool {
	return len(withCode(review.Verdict.Faults, code)) > 0
}

// dataFindings returns the findings that say that data is left behind, or that this could not be checked.
func dataFindings(review admit.Review) []finding.Fault {
	return withCode(review.Verdict.Faults, finding.DataDetached, finding.NotCompared)
}
