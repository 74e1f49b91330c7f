package references_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
)

func TestFindClosestMatchPrefersTheStrongestEvidence(t *testing.T) {
	missing := references.IDOfKind("Secret", "shop", "db-login")
	acceptAll := func(references.Match) bool { return true }

	// Each step adds a better candidate to the same index.
	steps := []struct {
		name      string
		added     object.ID
		wantHint  string
		wantExact bool
	}{
		{
			name:     "a similar name",
			added:    references.IDOfKind("Secret", "shop", "db-admin"),
			wantHint: `did you mean "db-admin"?`,
		},
		{
			name:      "the name in another namespace",
			added:     references.IDOfKind("Secret", "other", "db-login"),
			wantHint:  "there is one in namespace other",
			wantExact: true,
		},
		{
			name:      "the name with another kind",
			added:     references.IDOfKind("ConfigMap", "shop", "db-login"),
			wantHint:  `did you mean ConfigMap "db-login"?`,
			wantExact: true,
		},
		{
			name:      "a name two letters away",
			added:     references.IDOfKind("Secret", "shop", "db-lagon"),
			wantHint:  `did you mean "db-lagon"?`,
			wantExact: true,
		},
		{
			name:      "a name one letter away",
			added:     references.IDOfKind("Secret", "shop", "db-logon"),
			wantHint:  `did you mean "db-logon"?`,
			wantExact: true,
		},
		{
			name:      "the name with Kustomize's hash",
			added:     references.IDOfKind("Secret", "shop", "db-login-6ct58987ht"),
			wantHint:  "Kustomize generates",
			wantExact: true,
		},
	}

	index := references.NewTable().NewIndex()
	for _, step := range steps {
		index.Insert(references.Provided{ID: step.added, By: manifest(t, "v1", "Secret", "data: {}")})

		match, _ := index.FindClosestMatch(missing, acceptAll)

		if got := match.Hint(); !strings.HasPrefix(got, step.wantHint) {
			t.Errorf("after adding %s: Hint() = %q, want it to start with %q", step.name, got, step.wantHint)
		}
		if got := references.IsExactMatch(match); got != step.wantExact {
			t.Errorf("after adding %s: IsExactMatch() = %t, want %t", step.name, got, step.wantExact)
		}
	}
}
