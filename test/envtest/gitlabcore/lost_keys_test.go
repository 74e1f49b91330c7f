package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// The Rails Secret has the keys that encrypt the database. The chart's hook would replace a lost Secret by one with
// new keys, so the operator must not run it.
var _ = Describe("A lost Rails Secret", Label("guard"), func() {
	It("is reported, and stops hooks, values and upgrades until it is back", func(ctx context.Context) {
		gitlab := runningWithKeys(ctx)
		before := gitlab.webservice(ctx).Spec

		By("starting the hook with a change of values")
		gitlab.setValues(ctx, "global: {extraEnv: {NEW: x}}")
		gitlab.reconcile(ctx)
		if !gitlab.isSecretsHookRunning(ctx) { // The Job of the last run goes first.
			gitlab.collected(ctx, secretsJob) // As the garbage collector would.
			gitlab.reconcile(ctx)
		}
		Expect(gitlab.isSecretsHookRunning(ctx)).To(BeTrue(), "the hook should run")

		By("deleting the Secret while the hook runs")
		gitlab.deleteSecret(ctx, railsSecretName)
		message := gitlab.reconcileAndExpectKeysLost(ctx)
		Expect(message).To(ContainSubstring(railsSecretName))
		Expect(message).To(ContainSubstring("running pod"))
		Expect(gitlab.isSecretsHookRunning(ctx)).To(BeFalse(), "it would generate new keys")

		By("asking for an upgrade")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileAndExpectKeysLost(ctx)
		gitlab.expectEvents(v2alpha1.ReasonSecretLost, HaveLen(1))

		By("losing the version record too, and getting a Secret of that name without the keys")
		gitlab.deleteConfigMap(ctx, versionRecord)
		gitlab.restartOperator()
		gitlab.reconcileAndExpectKeysLost(ctx)
		wrong := gitlab.newRailsSecret(railsSecretName)
		wrong.StringData = map[string]string{"keys.yml": "production: {}"}
		mustCreate(ctx, wrong)
		gitlab.reconcileAndExpectKeysLost(ctx)
		Expect(gitlab.isSecretsHookRunning(ctx)).To(BeFalse(), "the hook should not run")
		Expect(gitlab.webservice(ctx).Spec).To(Equal(before))

		By("restoring the Secret")
		mustUpdate(ctx, gitlab.newRailsSecret(railsSecretName))
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound)
		Expect(gitlab.isSecretsHookRunning(ctx)).To(BeTrue(), "the hook should run")
	})

	It("is not replaced by an accepted change to a Secret without its keys", func(ctx context.Context) {
		gitlab := runningWithKeys(ctx)
		before := gitlab.webservice(ctx).Spec
		gitlab.setValues(ctx, "global: {railsSecrets: {secret: empty}}")
		core := gitlab.reconcile(ctx)
		refusal := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonDataDetached)

		By("accepting the change with the token from the message")
		token := railsKeysAcceptToken.FindString(refusal)
		gitlab.annotate(ctx, "operator.gitlab.com/accept-data-change", token)
		core = gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonWaitingForSecrets)
		Expect(message).To(ContainSubstring("Copy Secret " + railsSecretName))
		Expect(gitlab.isSecretsHookRunning(ctx)).To(BeFalse(), "the hook should not run")
		Expect(gitlab.webservice(ctx).Spec).To(Equal(before))
	})

	It("gets new keys once its loss is accepted, but not after a second loss", func(ctx context.Context) {
		gitlab := runningWithKeys(ctx)
		gitlab.deleteSecret(ctx, railsSecretName)
		advice := gitlab.reconcileAndExpectKeysLost(ctx)

		By("accepting the loss")
		gitlab.annotateAsAdvised(ctx, advice)
		core := gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonLossAccepted)
		Expect(gitlab.isSecretsHookRunning(ctx)).To(BeTrue(), "the hook should run")

		By("letting the hook generate new keys")
		mustCreate(ctx, gitlab.newRailsSecret(railsSecretName))
		gitlab.completeJobs(ctx)
		core = gitlab.reconcile(ctx)
		expectReady(core)

		By("losing the new Secret")
		gitlab.advanceClock(time.Minute)
		gitlab.deleteSecret(ctx, railsSecretName)
		gitlab.reconcileAndExpectKeysLost(ctx)
	})

	It("stays lost with other keys, until the earlier keys are back or given up", func(ctx context.Context) {
		gitlab := runningWithKeys(ctx)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = v2alpha1.SecretChangeRestart })
		gitlab.createHourOldWebservicePod(ctx)

		writeKeys := func(keys string) {
			gitlab.patchSecret(ctx, railsSecretName, `stringData: {secrets.yml: "production: {`+keys+`}"}`)
		}
		reconcileAndExpectKeysPresent := func() {
			GinkgoHelper()
			core := gitlab.reconcile(ctx)
			expectTrue(core, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound)
		}

		By("starting with a first key")
		writeKeys("db_key_base: first-key")
		reconcileAndExpectKeysPresent()
		before := gitlab.webservice(ctx).Spec

		By("re-creating the Secret without the key")
		gitlab.deleteSecret(ctx, railsSecretName)
		gitlab.reconcileAndExpectKeysLost(ctx)
		mustCreate(ctx, gitlab.newRailsSecret(railsSecretName)) // The hook would fill it.
		gitlab.restartOperator()
		message := gitlab.reconcileAndExpectKeysLost(ctx)
		Expect(message).To(ContainSubstring("different keys"))
		Expect(message).NotTo(ContainSubstring("first-key"))
		Expect(gitlab.isSecretsHookRunning(ctx)).To(BeFalse(), "the hook should not run")
		Expect(gitlab.webservice(ctx).Spec).To(Equal(before))

		By("getting the key back, beside a new one")
		writeKeys("otp_key_base: added, db_key_base: 'first-key'")
		reconcileAndExpectKeysPresent()

		By("overwriting the key in place, and accepting that loss")
		gitlab.advanceClock(time.Minute)
		writeKeys("db_key_base: second-key")
		advice := gitlab.reconcileAndExpectKeysLost(ctx)
		gitlab.annotateAsAdvised(ctx, advice)
		reconcileAndExpectKeysPresent()
		gitlab.restartOperator()
		reconcileAndExpectKeysPresent()

		By("being restored with the keys that were given up")
		gitlab.advanceClock(time.Minute)
		writeKeys("db_key_base: first-key")
		gitlab.restoreAllFromBackup(ctx)
		message = gitlab.reconcileAndExpectKeysLost(ctx)
		Expect(message).To(ContainSubstring("different keys"))
	})

	It("is not reported for the host keys of a GitLab Shell that is switched off", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		keys := gitlab.newRailsSecret("instance-gitlab-shell-host-keys")
		mustCreate(ctx, keys)
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound)

		gitlab.setValues(ctx, "gitlab: {gitlab-shell: {enabled: false}}")
		gitlab.reconcileTwice(ctx)
		mustDelete(ctx, keys)
		core = gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound)
	})

	It("is reported during a suspension, also if the user created it after the install", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		mustCreate(ctx, gitlab.newRailsSecret(railsSecretName))
		gitlab.reconcile(ctx)
		gitlab.setValues(ctx, "global: {extraEnv: {NEW: x}}")
		gitlab.reconcile(ctx)

		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = true })
		gitlab.deleteSecret(ctx, railsSecretName)
		core := gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost)
	})
})

// reconcileAndExpectKeysLost reconciles, expects the status to report lost keys, and returns the message.
func (i *instance) reconcileAndExpectKeysLost(ctx context.Context) string {
	GinkgoHelper()
	core := i.reconcile(ctx)
	expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonWaitingForSecrets)
	return expectFalse(core, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost)
}

// runningWithKeys returns a running instance of chart 10.4.0 whose hook has generated its keys.
func runningWithKeys(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := installedWithRailsSecret(ctx)
	mustCreate(ctx, gitlab.newRailsSecret("instance-gitlab-shell-host-keys")) // The hook makes both.
	gitlab.createServerSecrets(ctx)
	gitlab.finishJobsAndRollouts(ctx)
	core := gitlab.reconcile(ctx)
	expectTrue(core, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound)
	return gitlab
}

// isSecretsHookRunning reports whether the Job that generates Secrets exists and has not ended.
func (i *instance) isSecretsHookRunning(ctx context.Context) bool {
	GinkgoHelper()
	job := &batchv1.Job{}
	return i.exists(ctx, job, secretsJob) && len(job.Status.Conditions) == 0
}
