package objectcheck_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

func TestIdentityIsTheStoredOne(t *testing.T) {
	for storedRule, object := range map[string]string{
		"is an unknown field (did you mean command?)":  pod("comand: [a]", ""),
		"batch/v1beta1 was removed in Kubernetes 1.25": manifest("batch/v1beta1", "CronJob", ""),
	} {
		u := parse(t, object)
		problems := slices.Concat(objectcheck.Check(t.Context(), u, target{}), objectcheck.CheckAPIServed(u, target{}))
		if len(problems) != 1 {
			t.Fatalf("%s: got %d problems, want 1", object, len(problems))
		}

		stored := objectcheck.Problem{Path: problems[0].Path, Rule: storedRule}
		if problems[0].Identity(u) != stored.Identity(u) {
			t.Errorf("the identity of %q is not that of %q", problems[0].Rule, storedRule)
		}
	}
}
