package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

// A database must never meet an older GitLab, skip a minor, or get other encryption keys. Chart 10.x runs GitLab 19.x.
var _ = Describe("The database of a GitLabCore", Label("guard"), func() {
	It("is protected from a downgrade or a skipped minor that valuesFrom pins", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		pin := gitlab.newConfigMap("pin", nil)
		mustCreate(ctx, pin)
		gitlab.takeValuesFromConfigMap(ctx, "pin")

		expectRefused := func(values, reason string) {
			GinkgoHelper()
			core := gitlab.setValuesInAndReconcile(ctx, pin, values)
			message := expectFalse(core, v2alpha1.ConditionUpgradeable, reason)
			Expect(message).To(ContainSubstring("19.3.0"))
			expectFalse(core, v2alpha1.ConditionReady, reason)
			Expect(gitlab.webserviceImage(ctx)).To(HaveSuffix("v19.3.0"))
		}

		By("refusing an older GitLab")
		expectRefused("global: {gitlabVersion: 19.0.2}", v2alpha1.ReasonDowngradeRefused)
		expectRefused("gitlab: {migrations: {image: {tag: v19.0.2-ee}}}", v2alpha1.ReasonDowngradeRefused)

		By("refusing to skip the minor 19.4")
		gitlab.setVersion(ctx, "10.5.0")
		expectRefused("global: {gitlabVersion: 19.5.0}", v2alpha1.ReasonUpgradePathBroken)

		By("keeping the next minor back while its chart is missing")
		gitlab.setVersion(ctx, "10.4.9")
		core := gitlab.setValuesInAndReconcile(ctx, pin, "global: {gitlabVersion: 19.4.9}")
		expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonChartUnavailable)
		Expect(gitlab.webserviceImage(ctx)).To(HaveSuffix("v19.3.0"))

		By("upgrading to the next minor")
		gitlab.setVersion(ctx, "10.4.1")
		core = gitlab.reconcileUntilUpgraded(ctx)
		Expect(core.Status.GitLabVersion).To(Equal("19.4.9"))

		By("refusing to remove the pin, also from a re-created resource")
		gitlab.restoreAllFromBackup(ctx)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Chart.ValuesFrom = nil })
		core = gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonDowngradeRefused)
		Expect(message).To(ContainSubstring("from 19.4.9 to 19.4.1"))
	})

	It("keeps a re-created resource waiting until its Secrets are restored", func(ctx context.Context) {
		gitlab := installedWithRailsSecret(ctx)

		By("restoring the instance without its Rails Secret")
		gitlab.restoreAllFromBackup(ctx)
		Expect(client.IgnoreNotFound(w.Live.Delete(ctx, gitlab.newRailsSecret("instance-rails-secret")))).To(Succeed())
		core := gitlab.reconcileTwice(ctx)
		message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonWaitingForSecrets)
		Expect(message).To(ContainSubstring("missing: instance-rails-secret;"))
		Expect(message).To(ContainSubstring("kubectl delete configmap -n " + gitlab.namespace + " " + versionRecord))
		gitlab.expectAbsent(ctx, &batchv1.Job{}, secretsJob)

		By("running the hooks once the Secret is back")
		mustCreate(ctx, gitlab.newRailsSecret("instance-rails-secret"))
		core = gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonHooksRunning)
	})

	// A version record means that a database exists. Chart 10.5 would generate new keys through a GitLabSecrets.
	It("gets no generated keys until an earlier operator's version record is deleted", func(ctx context.Context) {
		gitlab := create(ctx, withHooks)
		gitlab.setVersion(ctx, "10.5.0")
		record := gitlab.newConfigMap(versionRecord, map[string]string{
			"version":              "10.5.0",
			"gitlabVersion":        "19.5.0",
			"lastAttemptedVersion": "10.5.0",
		})
		mustCreate(ctx, record)
		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonWaitingForSecrets)
		Expect(message).To(ContainSubstring("instance-rails-secret"))
		gitlab.expectAbsent(ctx, &v2alpha1.GitLabSecrets{}, "instance")

		By("deleting the record")
		gitlab.deleteConfigMap(ctx, versionRecord)
		gitlab.reconcile(ctx)
		gitlab.expectPresent(ctx, &v2alpha1.GitLabSecrets{}, "instance")
	})

	It("goes to a renamed resource only with the annotation, its version and its keys", func(ctx context.Context) {
		gitlab := installedWithRailsSecret(ctx)
		first := gitlab.read(ctx)
		mustDelete(ctx, first)
		gitlab.reconcileAndExpectFinalizerRemoved(ctx)
		renamed := &v2alpha1.GitLabCore{ObjectMeta: objectMeta(gitlab.namespace, "renamed"), Spec: first.Spec}
		mustCreate(ctx, renamed)

		reconcileEditAndExpect := func(reason string) string {
			GinkgoHelper()
			mustUpdate(ctx, renamed)
			key := client.ObjectKeyFromObject(renamed)
			_, err := gitlab.reconciler.Reconcile(ctx, ctrl.Request{NamespacedName: key})
			Expect(err).NotTo(HaveOccurred())
			gitlab.mustGet(ctx, renamed, "renamed")
			gitlab.expectAbsent(ctx, &appsv1.Deployment{}, "renamed-webservice-default")
			return expectFalse(renamed, v2alpha1.ConditionInitialized, reason)
		}

		By("refusing the resource without the annotation")
		message := reconcileEditAndExpect(v2alpha1.ReasonAdmissionRefused)
		Expect(message).To(ContainSubstring(version.AnnotationUseDatabaseOf + ": instance"))

		By("refusing a version below that of the first resource")
		renamed.Annotations = map[string]string{version.AnnotationUseDatabaseOf: "instance"}
		renamed.Spec.Version.Version = "10.3.0"
		reconcileEditAndExpect(v2alpha1.ReasonDowngradeRefused)

		By("waiting for the Rails Secret under the new name")
		renamed.Spec.Version.Version = "10.4.0"
		message = reconcileEditAndExpect(v2alpha1.ReasonWaitingForSecrets)
		Expect(message).To(ContainSubstring("renamed-rails-secret"))

		By("running the hooks once that Secret exists")
		mustCreate(ctx, gitlab.newRailsSecret("renamed-rails-secret"))
		reconcileEditAndExpect(v2alpha1.ReasonHooksRunning)
	})
})

// installedWithRailsSecret has chart 10.4.0, an external database, and a Rails Secret from its hook.
func installedWithRailsSecret(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := create(ctx, withHooks)
	gitlab.setValues(ctx, "global: {psql: {host: postgresql, password: {secret: postgresql}}}")
	gitlab.reconcile(ctx)
	mustCreate(ctx, gitlab.newRailsSecret("instance-rails-secret"))
	gitlab.completeJob(ctx, secretsJob)
	core := gitlab.reconcile(ctx)
	Expect(core.Status.Version).To(Equal("10.4.0"))
	return gitlab
}
