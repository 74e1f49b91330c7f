package storeddata

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func TestOnlyAnEmptySecretIsToBeDeleted(t *testing.T) {
	for name, c := range map[string]struct {
		secret KeySecret
		want   bool
	}{
		"a changed key":           {secret: KeySecret{Present: true, OtherKeys: true, LostFields: []string{"otp_key_base"}}},
		"a removed key":           {secret: KeySecret{Present: true, OtherKeys: true, Incomplete: true}},
		"keys in a misnamed file": {secret: KeySecret{}},
		"no value at all":         {secret: KeySecret{Empty: true}, want: true},
	} {
		c.secret.Name, c.secret.Rails, c.secret.Recorded = "rails", true, true
		keys := Keys{Core: &v2alpha1.GitLabCore{}, Now: time.Unix(100, 0), Listed: true, Secrets: []KeySecret{c.secret}}
		lost := CheckKeys(keys)
		keys.Core.Annotations = map[string]string{v2alpha1.AnnotationAcceptLostSecrets: "rails@100"}
		accepted := CheckKeys(keys)
		if !lost.Outcome.Stops() || accepted.Outcome.Stops() || strings.Contains(lost.Condition.Message, "delete") ||
			strings.Contains(accepted.Condition.Message, "delete") != c.want {
			t.Errorf("%s: first %q, then %q", name, lost.Condition.Message, accepted.Condition.Message)
		}
	}
}

func TestTheCommandForAMoveKeepsOtherAcceptancesAndNoOtherText(t *testing.T) {
	core := &v2alpha1.GitLabCore{}
	core.Annotations = map[string]string{v2alpha1.AnnotationAcceptLostSecrets: "host-keys@100,$(reboot),new@elsewhere"}
	moves := []KeyMove{{From: "old", To: KeySecret{Name: "new", Rails: true}}}
	wait, _ := CheckMoves(core, moves).(outcome.Wait)
	if !strings.HasSuffix(wait.Message, "=host-keys@100,new@elsewhere,new@old") {
		t.Errorf("got %q", wait.Message)
	}
}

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
		secret := KeySecret{Rails: true, Present: true}
		if got := hasOtherKeys(secret, railsKeys([]byte(rails)), railsKeys([]byte(tc.after))); got != tc.lost {
			t.Errorf("%s: lost is %t", name, got)
		}
	}

	host := KeySecret{HostKeys: true, Present: true}
	keys := func(rsa, ecdsa string) []string {
		return keysIn(host, map[string][]byte{"rsa": []byte(rsa), "ecdsa": []byte(ecdsa), "dsa": nil})
	}
	if hasOtherKeys(host, keys("a", "b"), keys("a", "c")) || !hasOtherKeys(host, keys("a", "b"), keys("c", "d")) {
		t.Error("one host key may be rotated, and not all at once")
	}
}

func TestNoUpgradeGoesOnWithoutTheHookOfItsChart(t *testing.T) {
	const pin = "set spec.version to 10.2.1 with type Static"
	for name, c := range map[string]struct {
		running, attempted, target, chart string
		follows                           bool
		want                              string
	}{
		"at rest":              {"10.2.1", "10.2.1", "10.2.1", "10.2.1", false, ""},
		"the next chart":       {"10.2.1", "10.2.1", "10.3.0", "10.3.0", false, "first cancel the upgrade: " + pin + ". Then "},
		"an upgrade waits":     {"10.2.1", "10.2.1", "10.3.0", "10.2.1", false, "first cancel the upgrade: " + pin + ". Then "},
		"an upgrade has begun": {"10.1.2", "10.2.1", "10.3.0", "10.2.1", false, "first " + pin + ", so that no further upgrade begins. Then "},
		"automatic upgrades":   {"10.2.1", "10.2.1", "10.2.1", "10.2.1", true, "first " + pin + ", so that no further upgrade begins. Then "},
	} {
		core := &v2alpha1.GitLabCore{}
		core.Status.Version, core.Status.LastAttemptedVersion, core.Status.TargetVersion = c.running, c.attempted, c.target
		core.Spec.Version.Type = v2alpha1.VersionStatic
		if c.follows {
			core.Spec.Version.Type = v2alpha1.VersionPatch
		}
		keys := &Keys{Core: core, Secrets: []KeySecret{{Name: "rails", ListedTwice: "key"}}}
		got, _ := ExplainHookFailure(outcome.Fail{Reason: v2alpha1.ReasonHooksFailed, Err: errors.New("exit 1")}, c.chart, keys).(outcome.Fail)
		for _, part := range []string{"If its log says", "in that case, " + c.want + "set shared-secrets.enabled to false", "do not upgrade"} {
			if !strings.Contains(got.Err.Error(), part) {
				t.Errorf("%s: %q lacks %q", name, got.Err, part)
			}
		}
	}
}

func TestTheAdviceForAMoveLosesNoKeys(t *testing.T) {
	got, _ := CheckMoves(&v2alpha1.GitLabCore{}, []KeyMove{
		{From: "old", To: KeySecret{Name: "new", Rails: true, Present: true, OtherKeys: true}},
		{From: "unseal", To: KeySecret{Name: "true-copy", Present: true}},
	}).(outcome.Wait)
	if !strings.Contains(got.Message, "Save new first") || !strings.HasSuffix(got.Message, "=new@old") {
		t.Errorf("got %q", got.Message)
	}
}
