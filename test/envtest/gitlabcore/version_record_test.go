package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// The version record is a ConfigMap that outlives its GitLabCore, so that no older GitLab gets the database. The first
// reconcile writes it.
var _ = Describe("The version record", func() {
	It("refuses a lower version to a re-created resource, until it is deleted", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		core := gitlab.reconcile(ctx)
		mustDelete(ctx, core)
		gitlab.reconcileAndExpectFinalizerRemoved(ctx)

		By("creating the resource again with a lower version")
		mustCreate(ctx, minimalCore(gitlab.namespace, "10.4.0"))
		gitlab.setVersion(ctx, "10.3.0")
		core = gitlab.reconcileTwice(ctx)
		message := expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonDowngradeRefused)
		Expect(message).To(ContainSubstring("from chart 10.4.0"))
		message = expectFalse(gitlab.read(ctx), v2alpha1.ConditionUpgradeable, v2alpha1.ReasonDowngradeRefused)
		Expect(message).To(ContainSubstring("explain VersionDowngrade"))
		gitlab.expectAbsent(ctx, &appsv1.Deployment{}, webservice)

		By("deleting the record")
		gitlab.deleteConfigMap(ctx, versionRecord)
		core = gitlab.reconcile(ctx)
		Expect(core.Status.Version).To(Equal("10.3.0"))
	})

	It("is not lowered when a resource with an older status is deleted", Label("guard"), func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		restored := gitlab.reconcile(ctx)
		restored.Status.Version = "10.3.0"
		restored.Status.LastAttemptedVersion = "10.3.0"
		mustUpdateStatus(ctx, restored)

		mustDelete(ctx, restored)
		gitlab.reconcileAndExpectFinalizerRemoved(ctx)

		record := &corev1.ConfigMap{}
		gitlab.mustGet(ctx, record, versionRecord)
		Expect(record.Data).To(HaveKeyWithValue("version", "10.4.0"))
	})

	It("never overwrites another ConfigMap of the same name", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		theirs := &corev1.ConfigMap{
			ObjectMeta: objectMeta(gitlab.namespace, versionRecord),
			Data:       map[string]string{"a": "b"},
		}
		mustCreate(ctx, theirs)

		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonVersionUnresolved)
		Expect(message).To(ContainSubstring(versionRecord))
		Expect(w.Live.Update(ctx, theirs)).To(Succeed(), "a conflict means that the operator wrote the ConfigMap")
	})
})
