package gitlabcore_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// asEarlierOperator rewrites the hooks and the status as 14ee4862 wrote them, and starts the operator anew.
func (a *admin) asEarlierOperator(ctx context.Context, chart string) {
	GinkgoHelper()
	core := a.core(ctx)
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%d/%s", core.UID, core.Generation, chart))
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"%x"}}}`, object.AnnotationHookRun, sum[:8])
	for _, hook := range slices.Concat(a.list(ctx, "batch/v1/Job"), a.list(ctx, "v1/ConfigMap"), a.list(ctx, "v1/ServiceAccount")) {
		if hook.GetAnnotations()[object.AnnotationHookRun] != "" {
			Expect(w.Live.Patch(ctx, &hook, client.RawPatch(types.MergePatchType, patch))).To(Succeed())
		}
	}
	core.Status.WrittenValuesDigest, core.Status.HooksValuesDigest = "", ""
	Expect(w.Live.Status().Update(ctx, core)).To(Succeed())
	a.startOperator()
}

var _ = Describe("Between two states, the operator", Label("manual", "slow"), func() {
	const hook = "-shared-secrets"
	hookJob := ContainElement(HaveField("Object", HaveKeyWithValue("metadata", HaveKeyWithValue("name", ContainSubstring(hook)))))

	It("protects pods that mount a deleted Secret while the change to its copy is postponed", func(ctx context.Context) {
		a := installed(ctx, "10.2.1", restartsItself, closedWindow())
		keys, pods := a.podKeys(), a.podsStarted
		a.stalls = hook
		a.patch(ctx, "spec: {chart: {values: {global: {time_zone: Europe/Berlin}}}}")
		a.writeSecret(ctx, "gitlab-keys", "secrets.yml", keys)
		a.patch(ctx, `{metadata: {annotations: {operator.gitlab.com/accept-data-change: rails-keys.4c5af47d}},
			spec: {version: {version: 10.3.0}, chart: {values: {global: {railsSecrets: {secret: gitlab-keys}}}}}}`)
		Expect(a.list(ctx, "batch/v1/Job")).To(hookJob)
		a.run(ctx, "kubectl -n gitlab delete secret gitlab-rails-secret")
		Expect(a.lost(ctx)).To(HaveSuffix("Copy Secret gitlab-keys to the name gitlab-rails-secret"))
		Expect(a.list(ctx, "batch/v1/Job")).NotTo(hookJob)
		a.writeSecret(ctx, "gitlab-postgresql", "password", "second")
		a.settle(ctx)
		Expect(a.podsStarted).To(Equal(pods))

		By("copying it back")
		a.writeSecret(ctx, "gitlab-rails-secret", "secrets.yml", keys)
		a.settle(ctx)
		a.says(ctx, v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)

		By("applying the change instead")
		a.run(ctx, "kubectl -n gitlab delete secret gitlab-rails-secret")
		a.lost(ctx)
		a.stalls = ""
		a.patch(ctx, "spec: {version: {version: 10.2.1}}")
		a.isReady(ctx)
		a.says(ctx, v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)
		Expect(mountedSecrets(a.webservice(ctx))).To(ContainElement("gitlab-keys"))
		Expect(a.podKeys()).To(Equal(keys))
	})

	It("continues and cleans up the hook of an earlier operator", func(ctx context.Context) {
		a := newAdmin(ctx)
		a.stalls = hook
		a.create(ctx, "10.2.1")
		started := a.jobNamed(ctx, hook).GetUID()
		a.asEarlierOperator(ctx, "10.2.1")
		a.settle(ctx)
		a.settle(ctx)
		Expect(a.jobNamed(ctx, hook).GetUID()).To(Equal(started))

		a.stalls = ""
		for a.core(ctx).Status.HooksVersion == "" {
			Expect(a.round(ctx)).To(BeTrue())
		}
		Expect(a.list(ctx, "batch/v1/Job")).To(hookJob)
		a.asEarlierOperator(ctx, "10.2.1")
		a.settle(ctx)
		Expect(a.list(ctx, "batch/v1/Job")).NotTo(hookJob)
		Expect(a.hooksRun).To(Equal(1))
	})

	It("does not put Gitaly's old StatefulSet back while a render waits", func(ctx context.Context) {
		a := installed(ctx, "10.2.1")
		a.patch(ctx, "spec: {suspend: true}")
		a.run(ctx, "kubectl -n gitlab delete statefulset gitlab-gitaly")
		a.reconciler.Reviewer.Tools.Renderer, a.admitted = fullQueue{}, nil
		a.patch(ctx, "spec: {suspend: null, chart: {values: {gitlab: {gitaly: {persistence: {size: 100Gi}}}}}}")
		a.says(ctx, v2alpha1.ConditionReconciling, metav1.ConditionTrue, v2alpha1.ReasonRenderPending)
		a.repairsService(ctx)
		a.startOperator()
		a.settle(ctx)
		a.isReady(ctx)
		Expect(a.gitalySize(ctx)).To(Equal("100Gi"))
	})

	It("restarts no Deployment that the step Rollout is rolling out", func(ctx context.Context) {
		a := installed(ctx, "10.2.1", restartsItself)
		a.stalls = "-migrations"
		a.patch(ctx, "spec: {version: {version: 10.3.0}}")
		a.run(ctx, scriptsOf("secrets.md", "Rotate a password")[0], "NEW_PASSWORD", "second")
		a.stalls, a.down = "", "-webservice"
		a.settle(ctx)
		Expect(a.core(ctx).Status.Upgrade.Step).To(Equal(v2alpha1.UpgradeRollout))
		Expect(a.says(ctx, v2alpha1.ConditionRestartRequired, metav1.ConditionTrue, v2alpha1.ReasonRestarting)).To(HaveSuffix("replaces them"))
		Expect(a.webservice(ctx).Spec.Template.Annotations).NotTo(HaveKey("kubectl.kubernetes.io/restartedAt"))
		a.down = ""
		a.settle(ctx)
		a.isReady(ctx)
	})
})
