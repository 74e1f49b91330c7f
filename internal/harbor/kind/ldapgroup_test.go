package kind

import "testing"

func TestEqualDistinguishedNamesAreSpelledAlike(t *testing.T) {
	for given, want := range map[string]string{
		"CN=sec, OU=groups, DC=example": "cn=sec,ou=groups,dc=example",
		" cn = Dev Team ,dc=example ":   "cn=dev team,dc=example",
		`CN=Doe\2C John,dc=example`:     `cn=doe\, john,dc=example`,
		`cn=Doe\, John,dc=example`:      `cn=doe\, john,dc=example`,
		"cn=Prüfer,dc=example":          "cn=prüfer,dc=example",
		"No DN":                         "no dn",
	} {
		if got := normalDN(given); got != want {
			t.Errorf("normalDN(%q) = %q, want %q", given, got, want)
		}
	}
}
