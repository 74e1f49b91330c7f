package kind

import "testing"

func TestNormalDNSpellsEqualDistinguishedNamesAlike(t *testing.T) {
	tests := []struct{ name, dn, want string }{
		{name: "upper case and spaces", dn: "CN=sec, OU=groups, DC=example", want: "cn=sec,ou=groups,dc=example"},
		{name: "space within a value", dn: " cn = Dev Team ,dc=example ", want: "cn=dev team,dc=example"},
		{name: "comma escaped in hex", dn: `CN=Doe\2C John,dc=example`, want: `cn=doe\, john,dc=example`},
		{name: "comma escaped by a backslash", dn: `cn=Doe\, John,dc=example`, want: `cn=doe\, john,dc=example`},
		{name: "letter outside ASCII", dn: "cn=Prüfer,dc=example", want: "cn=prüfer,dc=example"},
		{name: "not a distinguished name", dn: "No DN", want: "no dn"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := normalDN(tt.dn); got != tt.want {
				t.Errorf("normalDN(%q) = %q, want %q", tt.dn, got, tt.want)
			}
		})
	}
}
