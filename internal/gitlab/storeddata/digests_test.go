package storeddata

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
)

const (
	// dbKeyDigest is the digest of `db_key_base: db`.
	dbKeyDigest = "bd480f89d436d7efac34854231a2e93030e6a0c05ba63cefac93b19058e90988"
	// otpKeyDigest is the digest of `otp_key_base: otp`.
	otpKeyDigest = "c1c274e7b39c320a53031389857f3ccf2140ffed4dbb72dd93fb87dd1e9482f4"

	// digestsWithoutFields has the format of 14ee4862, which did not store the field of each Rails key.
	digestsWithoutFields = `{
		"salt": "MZXW6YTBOJRGC6TROV4HG5DBOI",
		"uses": null,
		"keys": {"by": "gitlab-uid", "secrets": {"rails": ["` + dbKeyDigest + `", "` + otpKeyDigest + `"]}}
	}`
)

func TestDigestsWithoutFieldNamesStillGuardTheRailsKeys(t *testing.T) {
	tests := []struct {
		name          string
		railsFile     string
		wantOtherKeys bool
		wantFields    map[string]string
	}{
		{
			name:       "unchanged keys are recognized and get their field names",
			railsFile:  "production: {db_key_base: db, otp_key_base: otp}",
			wantFields: map[string]string{dbKeyDigest: "db_key_base", otpKeyDigest: "otp_key_base"},
		},
		{
			name:          "a replaced key is lost without a field name",
			railsFile:     "production: {db_key_base: replaced, otp_key_base: otp}",
			wantOtherKeys: true,
			wantFields:    map[string]string{otpKeyDigest: "otp_key_base"},
		},
		{
			name:          "a removed key is lost without a field name",
			railsFile:     "production: {otp_key_base: otp}",
			wantOtherKeys: true,
			wantFields:    map[string]string{otpKeyDigest: "otp_key_base"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snapshot := compareRailsKeys(t, digestsWithoutFields, tt.railsFile)

			wantSecret := KeySecret{Name: "rails", Rails: true, Present: true, OtherKeys: tt.wantOtherKeys}
			if diff := cmp.Diff(wantSecret, snapshot.secrets[0]); diff != "" {
				t.Errorf("Rails Secret (-want +got):\n%s", diff)
			}

			wantDigests := release.KeyDigests{
				Secrets: map[string][]string{"rails": {dbKeyDigest, otpKeyDigest}},
				Fields:  tt.wantFields,
			}
			if diff := cmp.Diff(wantDigests, snapshot.digestsToStore(nil)); diff != "" {
				t.Errorf("digests to store (-want +got):\n%s", diff)
			}
		})
	}
}

// compareRailsKeys compares the secrets.yml of the Secret "rails" with the content of the operator's Secret of digests.
func compareRailsKeys(t *testing.T, storedDigests, railsFile string) keysSnapshot {
	t.Helper()

	cluster := fake.NewClientBuilder().WithObjects(&corev1.Secret{
		Namespace: "prod",
		Name:      "gitlab-gitlabcore-secret-digests",
		Labels:    map[string]string{"operator.gitlab.com/record-of": "gitlab"},
		Data:      map[string][]byte{"digests.json": []byte(storedDigests)},
	}).Build()
	observer := Observer{Reader: release.Reader{Live: cluster}}

	core := &v2alpha1.GitLabCore{Namespace: "prod", Name: "gitlab", UID: "gitlab-uid"}
	inst := Instance{Core: core, Object: core, Owner: release.OwnerOf(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore)}

	snapshot := keysSnapshot{secrets: []KeySecret{{Name: "rails", Rails: true, Present: true}}}
	keysBySecret := map[string][]string{"rails": railsKeys([]byte(railsFile))}
	if err := observer.compareKeys(t.Context(), inst, &snapshot, keysBySecret); err != nil {
		t.Fatalf("compareKeys() error = %v", err)
	}

	return snapshot
}
