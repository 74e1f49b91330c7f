package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

const (
	// generatedRailsKeys stands for the keys that the release has generated.
	generatedRailsKeys = "db_key_base: generated"
	// copiedRailsKeys stands for the keys of the instance that has used the database.
	copiedRailsKeys = "db_key_base: copied"
)

var _ = Describe("A first installation that is corrected to the database of another namespace", func() {
	DescribeTable("waits until its generated Rails keys are replaced", Label("guard"),
		func(ctx context.Context, chartVersion string) {
			gitlab := createCopyWithTypo(ctx, chartVersion)
			gitlab.installWithGeneratedKeys(ctx)
			gitlab.correctAndAcceptDatabase(ctx)

			By("waiting, also after the hook has added a key and the operator has restarted")
			gitlab.writeRailsKeys(ctx, generatedRailsKeys+", otp_key_base: added")
			gitlab.restartOperator()
			core := gitlab.reconcileTwice(ctx)
			message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonWaitingForSecrets)
			Expect(message).To(ContainSubstring("Secret " + railsSecretName + " has keys that were generated"))
			Expect(message).To(ContainSubstring("Replace it"))
			Expect(gitlab.databaseConfig(ctx)).To(ContainSubstring("typo"))

			By("replacing the Secret, which needs no further acceptance")
			gitlab.writeRailsKeys(ctx, copiedRailsKeys)
			gitlab.expectCorrectionApplied(ctx)

			By("guarding the copied keys from then on")
			gitlab.writeRailsKeys(ctx, generatedRailsKeys)
			expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost)
		},
		Entry("with the chart's hook", "10.4.0"),
		Entry("with a GitLabSecrets", "10.5.0"),
	)

	It("waits if the hook has generated the keys, and nothing else is applied yet", func(ctx context.Context) {
		gitlab := createCopyWithTypo(ctx, "10.4.0")
		gitlab.reconcile(ctx)
		gitlab.writeRailsKeys(ctx, generatedRailsKeys)

		gitlab.correctAndAcceptDatabase(ctx)

		message := expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonWaitingForSecrets)
		Expect(message).To(ContainSubstring("Replace it"))
	})

	It("keeps its generated keys once the user accepts the loss", func(ctx context.Context) {
		gitlab := createCopyWithTypo(ctx, "10.4.0")
		gitlab.installWithGeneratedKeys(ctx)
		gitlab.correctAndAcceptDatabase(ctx)
		message := expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonWaitingForSecrets)

		gitlab.annotateAsAdvised(ctx, message)

		gitlab.expectCorrectionApplied(ctx)
	})

	It("goes on if the keys are replaced before the database is accepted", func(ctx context.Context) {
		gitlab := createCopyWithTypo(ctx, "10.4.0")
		gitlab.installWithGeneratedKeys(ctx)
		gitlab.setValues(ctx, "global: {psql: null}")
		expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonDatabaseInUse)

		gitlab.deleteSecret(ctx, railsSecretName)
		gitlab.reconcile(ctx)
		gitlab.writeRailsKeys(ctx, copiedRailsKeys)
		core := gitlab.reconcileTwice(ctx)
		gitlab.annotateAsAdvised(ctx, expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonDatabaseInUse))

		gitlab.expectCorrectionApplied(ctx)
	})

	It("waits if it has generated its keys a second time", func(ctx context.Context) {
		gitlab := createCopyWithTypo(ctx, "10.4.0")
		gitlab.installWithGeneratedKeys(ctx)
		gitlab.deleteSecret(ctx, railsSecretName)
		message := expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost)
		gitlab.annotateAsAdvised(ctx, message)
		gitlab.reconcile(ctx)
		gitlab.writeRailsKeys(ctx, "db_key_base: second")
		gitlab.reconcileAndFinishGenerators(ctx)

		gitlab.correctAndAcceptDatabase(ctx)

		message = expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonWaitingForSecrets)
		Expect(message).To(ContainSubstring("Replace it"))
	})

	It("goes on with a Rails Secret that was copied in advance", func(ctx context.Context) {
		gitlab := createCopyWithTypo(ctx, "10.4.0")
		gitlab.writeRailsKeys(ctx, copiedRailsKeys)
		gitlab.reconcileAndFinishGenerators(ctx)
		Expect(gitlab.databaseConfig(ctx)).To(ContainSubstring("typo"))

		gitlab.correctAndAcceptDatabase(ctx)

		gitlab.expectCorrectionApplied(ctx)
	})
})

// createCopyWithTypo creates a GitLabCore on the server of another namespace's instance, with the database "typo".
func createCopyWithTypo(ctx context.Context, chartVersion string) *instance {
	GinkgoHelper()
	gitlab := createCopyWithHooks(ctx)
	gitlab.setVersion(ctx, chartVersion)
	gitlab.setValues(ctx, "global: {psql: {database: typo}}")
	return gitlab
}

// installWithGeneratedKeys applies the release, with keys that appear after it has begun. No pod starts.
func (i *instance) installWithGeneratedKeys(ctx context.Context) {
	GinkgoHelper()
	i.reconcile(ctx)
	i.writeRailsKeys(ctx, generatedRailsKeys)
	i.reconcileAndFinishGenerators(ctx)
	Expect(i.databaseConfig(ctx)).To(ContainSubstring("typo"))
}

// reconcileAndFinishGenerators lets the hooks and the GitLabSecrets succeed, until the release is applied.
func (i *instance) reconcileAndFinishGenerators(ctx context.Context) {
	GinkgoHelper()
	for range 4 {
		i.reconcile(ctx)
		for _, job := range i.allJobs(ctx) {
			if job.DeletionTimestamp != nil {
				i.collected(ctx, job.Name)
			}
		}

		i.completeJobs(ctx)
		if i.exists(ctx, &v2alpha1.GitLabSecrets{}, "instance") {
			i.secretsReady(ctx)
		}
	}
}

// correctAndAcceptDatabase removes the typo, and runs the command that accepts the shared database.
func (i *instance) correctAndAcceptDatabase(ctx context.Context) {
	GinkgoHelper()
	i.setValues(ctx, "global: {psql: null}")
	message := expectFalse(i.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonDatabaseInUse)
	i.annotateAsAdvised(ctx, message)
}

func (i *instance) expectCorrectionApplied(ctx context.Context) {
	GinkgoHelper()
	i.reconcileAndFinishGenerators(ctx)
	Expect(i.databaseConfig(ctx)).NotTo(ContainSubstring("typo"))
}

func (i *instance) databaseConfig(ctx context.Context) string {
	GinkgoHelper()
	return i.configMapData(ctx, webserviceConfig)["database.yml.erb"]
}

// writeRailsKeys creates or replaces the Rails Secret. The keys are the fields of a YAML flow mapping.
func (i *instance) writeRailsKeys(ctx context.Context, keys string) {
	GinkgoHelper()
	if i.exists(ctx, &corev1.Secret{}, railsSecretName) {
		i.deleteSecret(ctx, railsSecretName)
	}

	secret := i.newRailsSecret(railsSecretName)
	secret.StringData["secrets.yml"] = "production: {" + keys + "}"
	mustCreate(ctx, secret)
}
