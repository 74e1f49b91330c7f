package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

// Each story runs with the sample resource of each kind. To add one, write its function in a stories_*_test.go file
// and list it here. A run takes a third of the combinations, or all of them with ALL_TRIALS=1.
var _ = Describe("Every kind", func() {
	type story struct {
		text string
		run  func(context.Context, *stage, sample)
	}
	stories := []story{
		{text: "leaves alone what got its ids after Harbor was restored", run: idsReused},
		{text: "leaves alone what got its ids and names after Harbor was restored", run: idsAndNamesReused},
		{
			text: "reports a conflict with what it did not create, and adopts it without changing it",
			run:  adoptsUnchanged,
		},
		{text: "finds its object again after the cluster was restored", run: clusterRestored},
		{text: "keeps an object whose status has no ownership or project id", run: statusMigrated},
		{text: "does not take the answer of an ingress for absence", run: ingressAnswers},
		{text: "is woken by each Secret that it reads", run: secretsFollowed},
		{text: "cleans up when its namespace loses the Secrets first", run: namespaceDeleted},
		{text: "reports what it cannot clean up, and lets the namespace go", run: namespaceDeletedAfterRestart},
		{text: "asks nothing of Harbor while it is suspended", run: suspended},
	}

	type trial struct {
		story

		kind string
	}
	trials := make([]trial, 0, len(names())*len(stories))
	for _, name := range names() {
		for _, story := range stories {
			trials = append(trials, trial{story: story, kind: name})
		}
	}

	// Three shares no factor with the number of stories, so each sample has every story and every kind.
	for _, trial := range spec.Sample(trials, 3) {
		It(trial.kind+" "+trial.text, func(ctx context.Context) {
			env := open(ctx)
			env.skipUnsupportedKind(trial.kind)
			trial.run(ctx, env, env.samples()[trial.kind])
		})
	}
})

// setOptionalFields sets the optional fields and credentials that the sample of a kind leaves out.
func setOptionalFields(resource lifecycle.Managed) {
	// Any value will do for a credential, so all refer to the connection's password.
	const secret = `{"name":"harbor","key":"access_secret"}`
	withSpec(resource, `"description":"theirs"`)

	fieldsByKind := map[string]string{
		"Project":          `"metadata":{"severity":"high"},"cve_allowlist":{"items":[{"cve_id":"CVE-2024-1"}]}`,
		"User":             `"realname":"Robert","sysadmin":true`,
		"Robot":            `"duration":90`,
		"ImmutableTagRule": `"disabled":true`,
		"WebhookPolicy": `"enabled":false,` +
			`"targets":[{"skipCertVerify":true,"payloadFormat":"CloudEvents"},{"authHeader":"theirs"}]`,
		"RetentionPolicy": `"trigger":{"settings":{"cron":"0 0 0 1 1 *"}}`,
		"Registry": `"credential":{"type":"basic",` +
			`"accessKeySecretRef":` + secret + `,"accessSecretSecretRef":` + secret + `}`,
		"ReplicationPolicy": `"enabled":false,"destNamespace":"mirror","destNamespaceReplaceCount":1,"override":true,` +
			`"trigger":{"type":"scheduled","settings":{"cron":"0 0 0 1 1 *"}}`,
		"ScannerRegistration": `"auth":"Bearer","accessCredentialSecretRef":` + secret + `,"useInternalAddr":true`,
		"GCSchedule":          `"parameters":{"delete_untagged":true,"workers":3}`,
		"PurgeAuditSchedule":  `"parameters":{"dryRun":true}`,
	}
	withSpec(resource, fieldsByKind[kindNameOf(resource)])
}
