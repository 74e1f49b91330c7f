package storeddata

import (
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

func TestMissingSecretIsCalledLostOnlyIfItsKeysDecryptData(t *testing.T) {
	tests := []struct {
		secret   KeySecret
		wantLost bool
	}{
		{secret: KeySecret{Name: "rails", Rails: true}, wantLost: true},
		{secret: KeySecret{Name: "unseal", Unseal: true}, wantLost: true},
		{secret: KeySecret{Name: "ssh", HostKeys: true}},
		{secret: KeySecret{Name: "tls"}},
	}
	for _, tt := range tests {
		t.Run(tt.secret.Name, func(t *testing.T) {
			tt.secret.Recorded = true

			verdict := CheckKeys(Keys{Core: &v2alpha1.GitLabCore{}, Listed: true, Secrets: []KeySecret{tt.secret}})

			if !verdict.Outcome.Stops() {
				t.Errorf("outcome = %#v, want a stop", verdict.Outcome)
			}
			if got := verdict.Condition.Reason == v2alpha1.ReasonSecretLost; got != tt.wantLost {
				t.Errorf("lost = %t, want %t; reason: %s", got, tt.wantLost, verdict.Condition.Reason)
			}
			if got := strings.Contains(verdict.Condition.Message, "Do not restart"); got != tt.wantLost {
				t.Errorf("warns of a restart = %t, want %t; message: %q", got, tt.wantLost, verdict.Condition.Message)
			}
		})
	}
}

func TestDeletionIsAdvisedOnlyForAnEmptySecretWhoseLossIsAccepted(t *testing.T) {
	tests := []struct {
		name       string
		secret     KeySecret
		wantDelete bool
	}{
		{
			name:   "a changed key",
			secret: KeySecret{Present: true, OtherKeys: true, LostFields: []string{"otp_key_base"}},
		},
		{
			name:   "a removed key",
			secret: KeySecret{Present: true, OtherKeys: true, Incomplete: true},
		},
		{
			name: "keys in a misnamed file",
		},
		{
			name:       "no value at all",
			secret:     KeySecret{Empty: true},
			wantDelete: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.secret.Name = "rails"
			tt.secret.Rails = true
			tt.secret.Recorded = true
			core := &v2alpha1.GitLabCore{}
			keys := Keys{Core: core, Now: time.Unix(100, 0), Listed: true, Secrets: []KeySecret{tt.secret}}

			lost := CheckKeys(keys)
			if !lost.Outcome.Stops() {
				t.Errorf("outcome before the acceptance = %#v, want a stop", lost.Outcome)
			}
			if strings.Contains(lost.Condition.Message, "delete") {
				t.Errorf("message before the acceptance = %q, want no advice to delete", lost.Condition.Message)
			}

			// An acceptance names the Secret and the time of its loss.
			core.Annotations = map[string]string{v2alpha1.AnnotationAcceptLostSecrets: "rails@100"}
			accepted := CheckKeys(keys)
			if accepted.Outcome.Stops() {
				t.Errorf("outcome after the acceptance = %#v, want no stop", accepted.Outcome)
			}
			if got := strings.Contains(accepted.Condition.Message, "delete"); got != tt.wantDelete {
				t.Errorf("advises to delete = %t, want %t; message: %q", got, tt.wantDelete, accepted.Condition.Message)
			}
		})
	}
}

func TestEditOfTheRailsSecretLosesKeysUnlessEachStaysInItsField(t *testing.T) {
	const before = `
production:
  db_key_base: a
  otp_key_base: b
  active_record_encryption_primary_key: [c]
  ci_jwt_signing_key: d`

	tests := []struct {
		name     string
		after    string
		wantLost bool
	}{
		{
			name: "the chart's hook adds a key and drops an unknown one",
			after: `
production:
  secret_key_base: e
  otp_key_base: 'b'
  db_key_base: "a"
  active_record_encryption_primary_key:
    - c`,
		},
		{
			name:  "a key is appended for a rotation",
			after: "production: {db_key_base: a, otp_key_base: b, active_record_encryption_primary_key: [c, e]}",
		},
		{
			name:     "db_key_base is replaced",
			after:    "production: {db_key_base: e, otp_key_base: b, active_record_encryption_primary_key: [c]}",
			wantLost: true,
		},
		{
			name:     "two keys change places",
			after:    "production: {db_key_base: b, otp_key_base: a, active_record_encryption_primary_key: [c]}",
			wantLost: true,
		},
		{
			name:     "a key leaves its list",
			after:    "production: {db_key_base: a, otp_key_base: b, active_record_encryption_primary_key: [e]}",
			wantLost: true,
		},
		{
			name:     "a key is null, so the hook would generate it",
			after:    "production: {db_key_base: null, otp_key_base: b, active_record_encryption_primary_key: [c]}",
			wantLost: true,
		},
		{
			name:     "the keys move to another environment",
			after:    "test: {db_key_base: a, otp_key_base: b, active_record_encryption_primary_key: [c]}",
			wantLost: true,
		},
		{
			name:     "a failed copy leaves its error message",
			after:    "error: unable to upgrade connection: container not found",
			wantLost: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			secret := KeySecret{Rails: true, Present: true}

			got := hasOtherKeys(secret, railsKeys([]byte(before)), railsKeys([]byte(tt.after)))

			if got != tt.wantLost {
				t.Errorf("hasOtherKeys() = %t, want %t", got, tt.wantLost)
			}
		})
	}
}

func TestHostKeysAreLostOnlyIfAllChangeAtOnce(t *testing.T) {
	secret := KeySecret{HostKeys: true, Present: true}
	hostKeys := func(rsa, ecdsa string) []string {
		return keysIn(secret, map[string][]byte{"rsa": []byte(rsa), "ecdsa": []byte(ecdsa), "dsa": nil})
	}

	if hasOtherKeys(secret, hostKeys("a", "b"), hostKeys("a", "c")) {
		t.Error("hasOtherKeys() = true after one key was rotated, want false")
	}
	if !hasOtherKeys(secret, hostKeys("a", "b"), hostKeys("c", "d")) {
		t.Error("hasOtherKeys() = false after all keys were replaced, want true")
	}
}
