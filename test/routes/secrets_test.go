package routes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// The registry takes its bucket from a Secret. Backups read global.registry.bucket, which defaults to "registry".
func TestReviewWarnsIfBackupsReadAnotherBucketThanTheRegistrysSecretNames(t *testing.T) {
	const (
		registry          = `chart: {values: {registry: {enabled: true, storage: {secret: images}}}}`
		backsUpTeamImages = `chart: {values: {global: {registry: {bucket: team-images}}}}`
	)

	tests := []struct {
		name         string
		secretConfig string
		spec         string
		wantWarning  bool
	}{
		{
			name:         "warns if backups read the default bucket",
			secretConfig: "s3: {bucket: team-images}",
			wantWarning:  true,
		},
		{
			name:         "warns if backups name another bucket",
			secretConfig: "gcs: {bucket: old-images}",
			spec:         backsUpTeamImages,
			wantWarning:  true,
		},
		{
			name:         "warns of an Azure container too",
			secretConfig: "azure_v2: {container: team-images}",
			wantWarning:  true,
		},
		{
			name:         "is silent if both name the same bucket",
			secretConfig: "s3_v2: {bucket: team-images}",
			spec:         backsUpTeamImages,
		},
		{
			name:         "is silent if the Secret names the default bucket",
			secretConfig: "s3: {bucket: registry}",
		},
		{
			name:         "is silent if the bucket is a variable",
			secretConfig: "s3: {bucket: '${BUCKET}'}",
		},
		{
			name:         "is silent if backups skip the registry",
			secretConfig: "s3: {bucket: team-images}",
			spec:         `upgrade: {backup: {extraArgs: [--skip, registry]}}`,
		},
		{
			name:         "is silent without a toolbox",
			secretConfig: "s3: {bucket: team-images}",
			spec:         `chart: {values: {gitlab: {toolbox: {enabled: false}}}}`,
		},
	}
	reviewer := newReviewer(t, standInCharts(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			secret := plan.Content{Presence: plan.Present, Data: map[string]string{"config": tt.secretConfig}}
			facts, _ := reviewer.Facts.(build.Facts)
			facts.Objects = map[string]plan.Content{"Secret images": secret}
			reviewer.Facts = facts

			review := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", backupStorage, registry, tt.spec))

			if got := hasFinding(review, finding.BackupIncomplete); got != tt.wantWarning {
				t.Errorf("BackupIncomplete = %t, want %t; findings: %v", got, tt.wantWarning, review.Verdict.Faults)
			}
		})
	}
}

func TestReviewNamesAMissingSecret(t *testing.T) {
	reviewer := newReviewer(t, standInCharts(t))
	facts, _ := reviewer.Facts.(build.Facts)
	facts.Named = map[string]plan.Presence{"Secret storage": plan.Missing, "Secret gitlab-storage": plan.Missing}
	reviewer.Facts = facts

	for _, name := range []string{"storage", "gitlab-storage"} {
		t.Run(name, func(t *testing.T) {
			instance := gitLabCore(t, "10.3.0", backupStorage, `objectStorage: {connectionSecretRef: {name: `+name+`}}`)

			faults := reviewCreate(t, reviewer, instance).Verdict.Faults

			want := "Secret " + name + " is not"
			namesSecret := func(fault finding.Fault) bool { return strings.HasPrefix(fault.Text(), want) }
			if !slices.ContainsFunc(faults, namesSecret) {
				t.Errorf("findings = %v, want one that starts with %q", faults, want)
			}
		})
	}
}

func TestRenderedGitLabSecretsIsValidatedAgainstItsCRD(t *testing.T) {
	const specWithGenerator = `
chart:
  values:
    extraResources:
      - apiVersion: apps.gitlab.com/v2alpha1
        kind: GitLabSecrets
        metadata: {name: more}
        spec:
          secrets:
            - {name: token, generators: [{type: %s, key: token, charset: alphanumeric, length: 32}]}`
	reviewer := newReviewer(t, standInCharts(t))

	t.Run("accepts a known type of generator", func(t *testing.T) {
		review := reviewCreate(t, reviewer, gitLabCore(t, "10.4.1", fmt.Sprintf(specWithGenerator, "random")))

		expectAdmitted(t, review)
	})
	t.Run("refuses an unknown type and names its field", func(t *testing.T) {
		review := reviewCreate(t, reviewer, gitLabCore(t, "10.4.1", fmt.Sprintf(specWithGenerator, "dice")))

		invalid := withCode(review.Verdict.Errors(), finding.ObjectInvalid)
		expectMessage(t, invalid, "spec.secrets[0].generators[0].type")
	})
}
