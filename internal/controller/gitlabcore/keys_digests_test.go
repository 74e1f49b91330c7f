package gitlabcore

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
)

func TestWhichChangesOfASecretLoseKeys(t *testing.T) {
	const rails = "production:\n  db_key_base: a\n  otp_key_base: b\n  active_record_encryption_primary_key: [c]\n  ci_jwt_signing_key: d\n"
	for name, tc := range map[string]struct {
		after string
		lost  bool
	}{
		"the hook's rewrite, which adds keys and drops an unknown one": {
			"production:\n  secret_key_base: e\n  otp_key_base: 'b'\n  db_key_base: \"a\"\n  active_record_encryption_primary_key:\n    - c", false,
		},
		"a key that is appended for a rotation": {"production: {db_key_base: a, otp_key_base: b, active_record_encryption_primary_key: [c, e]}", false},
		"one other key":                         {"production: {db_key_base: e, otp_key_base: b, active_record_encryption_primary_key: [c]}", true},
		"two keys that change places":           {"production: {db_key_base: b, otp_key_base: a, active_record_encryption_primary_key: [c]}", true},
		"a key that leaves its list":            {"production: {db_key_base: a, otp_key_base: b, active_record_encryption_primary_key: [e]}", true},
		"a key that the hook would fill":        {"production: {db_key_base: null, otp_key_base: b, active_record_encryption_primary_key: [c]}", true},
		"another environment":                   {"test: {db_key_base: a, otp_key_base: b, active_record_encryption_primary_key: [c]}", true},
		"the error of a failed copy":            {"error: unable to upgrade connection: container not found", true},
	} {
		secret := decision.KeySecret{Rails: true, Present: true}
		if got := hasOtherKeys(secret, railsKeys([]byte(rails)), railsKeys([]byte(tc.after))); got != tc.lost {
			t.Errorf("%s: lost is %t", name, got)
		}
	}

	host := decision.KeySecret{HostKeys: true, Present: true}
	keys := func(rsa, ecdsa string) []string {
		return keysIn(host, map[string][]byte{"rsa": []byte(rsa), "ecdsa": []byte(ecdsa), "dsa": nil})
	}
	if hasOtherKeys(host, keys("a", "b"), keys("a", "c")) || !hasOtherKeys(host, keys("a", "b"), keys("c", "d")) {
		t.Error("one host key may be rotated, and not all at once")
	}
}
