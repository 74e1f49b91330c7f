package kind

import "testing"

// 268d0ed recorded the membership of an LDAP group by the group's name. Today's fingerprint has the DN.
// The record decides alone if the UserGroupClaim was deleted first, because the desired membership has no DN then.
func TestMemberRecognizesAnLDAPGroupThatWasRecordedByName(t *testing.T) {
	live := memberBody{EntityType: "g", EntityID: 7, EntityName: "developers", groupDN: "cn=dev,dc=example"}

	tests := []struct {
		name           string
		recorded       string
		claimedDN      string
		wantRecognized bool
	}{
		{name: "the group's name without a claim", recorded: "g/developers", wantRecognized: true},
		{name: "another group's name without a claim", recorded: "g/admins"},
		{name: "a person of the same name", recorded: "u/developers"},
		{
			name:           "the former name of the claimed group",
			recorded:       "g/programmers",
			claimedDN:      "cn=dev,dc=example",
			wantRecognized: true,
		},
		{name: "the name of another claimed group", recorded: "g/admins", claimedDN: "cn=admins,dc=example"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			desired := memberBody{EntityType: "g", groupDN: tt.claimedDN}

			got := members{}.Recognizes(tt.recorded, live, desired)

			if got != tt.wantRecognized {
				t.Errorf("Recognizes(%q) = %t, want %t", tt.recorded, got, tt.wantRecognized)
			}
		})
	}
}
