package admit_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// TestRBACIsWarnedOfWhenItsListChanged: what comes with every apply is not read any more.
func TestRBACIsWarnedOfWhenItsListChanged(t *testing.T) {
	r := reviewer(t, nil)
	warning := func(req admit.Request) finding.Fault {
		t.Helper()
		review, err := r.Review(t.Context(), req)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range review.Verdict.Warnings() {
			if f.Code == finding.ObjectSkipped {
				return f
			}
		}
		return finding.Fault{}
	}
	created := warning(admit.Request{New: object(t, good, "")})
	first := created.Text()
	if !strings.Contains(first, "Role instance-webservice") || !strings.Contains(first, "portcullis render --rbac -f FILE") {
		t.Fatalf("a new resource is warned with %q", first)
	}
	if again := warning(admit.Request{New: object(t, good, ""), Old: object(t, good, "")}).Text(); again != first {
		t.Errorf("before the reconciler has it on record, an update is warned with %q", again)
	}
	stored := object(t, good, fmt.Sprintf("status: {skippedObjectsDigest: %s}\n", plan.SkippedDigest(created)))
	if again := warning(admit.Request{New: object(t, good+"  hostname: gitlab.example.com\n", ""), Old: stored}).Text(); again != "" {
		t.Errorf("a change that leaves the list as it was is warned with %q", again)
	}
	const another = "  chart: {values: {extraResources: [{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: another}, rules: []}]}}\n"
	if changed := warning(admit.Request{New: object(t, good+another, ""), Old: stored}).Text(); !strings.Contains(changed, "another") {
		t.Errorf("a new Role is warned of with %q", changed)
	}
}

// The check cannot see RBAC objects, so its advice must also hold for a user who has created them beforehand.
func TestTheWarningAboutRBACAsksOnlyForObjectsThatDoNotExist(t *testing.T) {
	verdict := mustReview(t, reviewer(t, nil), admit.Request{New: object(t, good, "")}).Verdict

	const want = "unless they exist already, have an administrator create them"
	if got := findingLines(verdict, finding.ObjectSkipped); !strings.Contains(got, want) {
		t.Errorf("ObjectSkipped = %q, want it to contain %q", got, want)
	}
}
