package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("A GitLabCore that is edited just before the operator writes its status", func() {
	askForUpgradeWithNewValues := func(ctx context.Context, gitlab *instance) {
		mustPatch(ctx, gitlab.read(ctx), `
spec:
  version: {version: 10.4.1}
  upgrade: {requireApproval: true}
  chart: {values: {global: {extraEnv: {NEW: x}}}}
`)
	}

	It("has its drift corrected while that edit waits", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setValues(ctx, "global: {time_zone: Europe/Berlin}")
		gitlab.beforeStatusChanges(ctx, "lastAppliedDigest", func() { askForUpgradeWithNewValues(ctx, gitlab) })
		gitlab.reconcile(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForApproval)

		gitlab.deleteService(ctx, webservice)
		gitlab.reconcile(ctx)

		gitlab.expectPresent(ctx, &corev1.Service{}, webservice)
	})

	It("postpones the values if the version has just arrived in a ConfigMap", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		source := &corev1.ConfigMap{ObjectMeta: objectMeta(gitlab.namespace, "version")}
		source.Labels = map[string]string{"operator.gitlab.com/config-source": "true"}
		source.Data = map[string]string{"version": "10.3.0"}
		mustCreate(ctx, source)
		mustPatch(ctx, gitlab.read(ctx), useVersionRef)
		mustPatch(ctx, gitlab.read(ctx), requireApproval)
		gitlab.reconcileTwice(ctx)

		mustPatch(ctx, source, "data: {version: 10.4.1}")
		writeValues := func() { gitlab.setValues(ctx, "global: {extraEnv: {NEW: x}}") }
		gitlab.beforeStatusChanges(ctx, "targetVersion", writeValues)
		core := gitlab.reconcileTwice(ctx)

		Expect(gitlab.webserviceEnv(ctx)).NotTo(ContainElement(HaveField("Name", "NEW")))
		Expect(core.Status.Upgrade).To(HaveField("ValuesHeld", true))
	})

	It("keeps the record of an apply that came with a request for an upgrade", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		mustPatch(ctx, gitlab.read(ctx), requireApproval)
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileAndExpectBlocked(ctx, v2alpha1.ReasonWaitingForApproval)

		By("asking for the same upgrade in another way, with values that the running chart gets")
		mustPatch(ctx, gitlab.read(ctx), `spec: {version: {type: Patch, minor: "10.4", version: null}}`)
		gitlab.setValues(ctx, "global: {time_zone: Europe/Berlin}")
		gitlab.beforeStatusChanges(ctx, "lastAppliedDigest", func() {
			mustPatch(ctx, gitlab.read(ctx), "spec: {version: {type: Latest, major: 10, minor: null}}")
			gitlab.setValues(ctx, "global: {extraEnv: {NEW: x}}")
		})
		gitlab.reconcileTwice(ctx)

		gitlab.deleteService(ctx, webservice)
		gitlab.reconcile(ctx)
		gitlab.expectPresent(ctx, &corev1.Service{}, webservice)
	})

	It("records its first apply, which has written the status twice already", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.3.0")
		gitlab.createServerSecrets(ctx)
		gitlab.beforeStatusChanges(ctx, "lastAppliedDigest", func() { askForUpgradeWithNewValues(ctx, gitlab) })

		core := gitlab.reconcile(ctx)

		Expect(core.Spec.Version.Version).To(Equal("10.4.1"), "the edit")
		Expect(core.Status.LastAppliedDigest).NotTo(BeEmpty())
	})

	It("does not begin an upgrade that the edit cancels", Label("guard"), func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.beforeStatusChanges(ctx, "lastAttemptedVersion", func() { gitlab.setVersion(ctx, "10.3.0") })

		core := gitlab.reconcile(ctx)

		Expect(core.Spec.Version.Version).To(Equal("10.3.0"), "the edit")
		Expect(core.Status.LastAttemptedVersion).To(Equal("10.3.0"))
		gitlab.expectEvents(v2alpha1.EventApplyFailed, BeEmpty())
		expectReady(gitlab.reconcile(ctx))
	})
})

// beforeStatusChanges restarts the operator, and calls act just before the operator first changes a field of the status.
func (i *instance) beforeStatusChanges(ctx context.Context, field string, act func()) {
	GinkgoHelper()
	stored := &unstructured.Unstructured{}
	stored.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))
	i.mustGet(ctx, stored, "instance")
	fieldOf := func(core *unstructured.Unstructured) string {
		value, _, _ := unstructured.NestedString(core.Object, "status", field)
		return value
	}

	acted := false
	i.client = world.Through(i.client, func(_ context.Context, call world.Call, send func() error) error {
		sent, isUnstructured := call.Object.(*unstructured.Unstructured)
		if !acted && call.Sub == "status" && isUnstructured && fieldOf(sent) != fieldOf(stored) {
			acted = true
			act()
		}
		return send()
	})
	i.restartOperator()
}
