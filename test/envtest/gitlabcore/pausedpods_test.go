package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// An upgrade pauses webservice while it migrates, and the old pods must still be able to restart. Here the new
// configuration loses the script "configure", and gains the file "smime.yml.erb".
var _ = Describe("The pods that an upgrade has paused", func() {
	var gitlab *instance
	var oldFiles map[string]string

	BeforeEach(func(ctx context.Context) {
		gitlab = runningInstance(ctx, "10.3.0")
		gitlab.createHourOldWebservicePod(ctx)
		oldFiles = gitlab.configMapData(ctx, webserviceConfig)
		Expect(oldFiles).To(HaveKey("configure"))

		gitlab.createPartnerSecret(ctx, "tls.key")
		gitlab.setValues(ctx, valuesMountingPartnerSecret)
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileUpToMigration(ctx)
		Expect(gitlab.webservice(ctx).Spec.Paused).To(BeTrue(), "webservice should be paused")
	})

	It("keep their configuration until the rollout", func(ctx context.Context) {
		Expect(gitlab.configMapData(ctx, webserviceConfig)).To(Equal(oldFiles))

		By("writing nothing while the migration runs")
		gitlab.reconcile(ctx)
		gitlab.expectReconcileToWriteNothing(ctx)

		By("restoring a deleted ConfigMap after a restart of the operator")
		gitlab.restartOperator()
		gitlab.deleteConfigMap(ctx, webserviceConfig)
		gitlab.reconcile(ctx)
		Expect(gitlab.configMapData(ctx, webserviceConfig)).To(Equal(oldFiles))

		By("doing without the stored copy")
		gitlab.deleteSecret(ctx, lastAppliedSecret)
		gitlab.restartOperator()
		gitlab.reconcile(ctx)
		Expect(gitlab.configMapData(ctx, webserviceConfig)).To(Equal(oldFiles))

		By("applying the new configuration with the rollout")
		gitlab.completeJob(ctx, gitlab.preMigrationJob(ctx).Name)
		gitlab.reconcileTwice(ctx)
		Expect(gitlab.webservice(ctx).Spec.Paused).To(BeFalse(), "webservice should be resumed")
		newFiles := gitlab.configMapData(ctx, webserviceConfig)
		Expect(newFiles).To(HaveKey("smime.yml.erb"))
		Expect(newFiles).NotTo(HaveKey("configure"))
	})

	It("get a database address that is corrected after the migration has failed", func(ctx context.Context) {
		gitlab.failJob(ctx, gitlab.preMigrationJob(ctx).Name)
		gitlab.reconcile(ctx)

		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.PostgreSQL.Host = "standby.example.com" })
		gitlab.reconcile(ctx)

		files := gitlab.configMapData(ctx, webserviceConfig)
		Expect(files["database.yml.erb"]).To(ContainSubstring("standby.example.com"))
		Expect(files).To(HaveKey("configure"))
		Expect(files).NotTo(HaveKey("smime.yml.erb"))
	})

	// kubectl rollout restart does not work on a paused Deployment, so the advice is to delete its pods.
	It("are named if a password changes", func(ctx context.Context) {
		gitlab.patchSecret(ctx, "redis", "stringData: {password: second}")

		core := gitlab.reconcile(ctx)

		message := expectTrue(core, v2alpha1.ConditionRestartRequired, v2alpha1.ReasonSecretChanged)
		Expect(message).To(ContainSubstring("kubectl delete pod -n %s web-", gitlab.namespace))
		Expect(message).NotTo(ContainSubstring("rollout restart"))
	})
})
