package binding

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestAnotherRailsSecretIsRefusedUntilTheUserAcceptsIt(t *testing.T) {
	keysIn := func(secret string) Set {
		return Set{Places: map[ID]Place{{Kind: RailsKeys}: {Type: typeSecret, Name: secret}}}
	}
	changes := Compare(keysIn("gitlab-rails-secret"), keysIn("gitlab-keys"))

	faults := Faults(changes, Context{})
	if !finding.Refused(faults) {
		t.Fatalf("findings = %v, want an error", faults)
	}
	if got := faults[0].Code; got != finding.DataDetached {
		t.Errorf("code = %s, want DataDetached", got)
	}

	// The digest of this change must stay the same, because users have it in their repositories.
	faults = Faults(changes, Context{Accepted: "rails-keys.4c5af47d"})
	if len(faults) > 0 {
		t.Errorf("findings after the acceptance = %v, want none", faults)
	}
}

// A release that is renamed or moved gets new keys, which cannot decrypt its old database.
func TestKeysAreLeftBehindOnlyIfTheNewReleaseHasTheSameDatabase(t *testing.T) {
	type release struct{ namespace, databaseHost, secret string }
	bindingsOf := func(r release) Set {
		return parseDescriptions(map[string]string{
			"database/main of webservice": r.databaseHost + ":5432/gitlab",
			"rails-keys":                  r.secret,
			"bucket/lfs":                  r.secret, // Changes too, but is not a key.
		})
	}

	tests := []struct {
		name        string
		before      release
		after       release
		wantChanges int
	}{
		{
			name:        "the Secret gets another name",
			before:      release{namespace: "prod", databaseHost: "pg", secret: "a"},
			after:       release{namespace: "prod", databaseHost: "pg", secret: "b"},
			wantChanges: 1,
		},
		{
			name:   "the Secret keeps its name",
			before: release{namespace: "prod", databaseHost: "pg", secret: "a"},
			after:  release{namespace: "prod", databaseHost: "pg", secret: "a"},
		},
		{
			name:   "another Secret with another database",
			before: release{namespace: "prod", databaseHost: "pg", secret: "a"},
			after:  release{namespace: "prod", databaseHost: "other", secret: "b"},
		},
		{
			name:        "another namespace with the same external database",
			before:      release{namespace: "prod", databaseHost: "pg.example", secret: "a"},
			after:       release{namespace: "new", databaseHost: "pg.example", secret: "a"},
			wantChanges: 1,
		},
		{
			name:   "another namespace with its own database Service",
			before: release{namespace: "prod", databaseHost: "pg", secret: "a"},
			after:  release{namespace: "new", databaseHost: "pg", secret: "a"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := KeysLeftBehind(bindingsOf(tt.before), bindingsOf(tt.after), tt.before.namespace, tt.after.namespace)

			if len(got) != tt.wantChanges {
				t.Errorf("KeysLeftBehind() = %v, want %d changes", got, tt.wantChanges)
			}
		})
	}
}
