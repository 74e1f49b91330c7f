package manager_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

// running stores a GitLabCore, creates its workloads as the reconciler would, and returns its Gitaly StatefulSet.
func running(ctx context.Context, namespace string) (gitaly *unstructured.Unstructured) {
	GinkgoHelper()
	core := good(webhookSuite.namespace(ctx, namespace))
	review, err := webhookSuite.offline.Review(ctx, admit.Request{New: untyped(core)})
	Expect(err).NotTo(HaveOccurred())
	Expect(webhookSuite.Live.Create(ctx, core)).To(Succeed())
	for _, u := range review.Plan.Rendered.Objects {
		switch u.SetNamespace(namespace); u.GetKind() {
		case "StatefulSet", "Deployment", "Job", "Service", "PersistentVolumeClaim":
			Expect(webhookSuite.Live.Create(ctx, u.DeepCopy())).To(Succeed())
		}
		if u.GetKind() == "StatefulSet" && u.GetName() == "gitlab-gitaly" {
			gitaly = u
		}
	}
	Expect(gitaly).NotTo(BeNil())
	return gitaly
}

var _ = Describe("An update that changes immutable fields", func() {
	grow := func(core *v2alpha1.GitLabCore) { *core = *with(core, `gitlab: {gitaly: {persistence: {size: 900Gi}}}`) }
	suspend := func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = true }
	resume := func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = false }
	refusal := ContainSubstring("cannot be updated")

	It("is refused at the value, and accepted after the procedure", func(ctx SpecContext) {
		gitaly := running(ctx, "resized")
		Expect(change(ctx, "resized", rehost)).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(refusal))
		changeClass := func(core *v2alpha1.GitLabCore) {
			*core = *with(core, `gitlab: {gitaly: {persistence: {size: 900Gi, storageClass: fast}}}`)
		}
		Expect(change(ctx, "resized", changeClass)).To(MatchError(And(refusal,
			ContainSubstring("move the data"), MatchRegexp(`(?s)already have the new class.*--cascade=orphan`))))
		Expect(change(ctx, "resized", grow)).To(MatchError(And(refusal,
			ContainSubstring("spec.chart.values.gitlab.gitaly.persistence.size"),
			ContainSubstring("kubectl delete statefulset gitlab-gitaly -n resized --cascade=orphan"))))

		Expect(change(ctx, "resized", suspend)).To(Succeed())
		Expect(webhookSuite.Live.Delete(ctx, gitaly, client.PropagationPolicy("Orphan"))).To(Succeed())
		Expect(change(ctx, "resized", func(core *v2alpha1.GitLabCore) { grow(core); resume(core) })).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(refusal))
	})

	It("accepts another class once the StatefulSet is deleted as the refusal says", func(ctx SpecContext) {
		gitaly := running(ctx, "moved")
		nameClass := func(core *v2alpha1.GitLabCore) {
			*core = *with(core, `gitlab: {gitaly: {persistence: {storageClass: fast}}}`)
		}
		Expect(change(ctx, "moved", nameClass)).To(MatchError(
			ContainSubstring("kubectl delete statefulset gitlab-gitaly -n moved --cascade=orphan")))

		Expect(change(ctx, "moved", suspend)).To(Succeed())
		Expect(webhookSuite.Live.Delete(ctx, gitaly, client.PropagationPolicy("Orphan"))).To(Succeed())
		Expect(change(ctx, "moved", func(core *v2alpha1.GitLabCore) { nameClass(core); resume(core) })).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(refusal))
	})

	It("blocks neither other edits nor its own revert once it is stored", func(ctx SpecContext) {
		running(ctx, "stuck")
		for _, edit := range []func(*v2alpha1.GitLabCore){suspend, grow, resume, rehost} {
			Expect(change(ctx, "stuck", edit)).To(Succeed())
		}
		Expect(webhookSuite.warned.take()).To(ContainElement(refusal))
		Expect(change(ctx, "stuck", func(core *v2alpha1.GitLabCore) { core.Spec.Chart = nil })).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(refusal))
	})

	It("is refused when a StatefulSet would continue on empty volumes", func(ctx SpecContext) {
		gitaly := running(ctx, "renamed")
		Expect(webhookSuite.Live.Delete(ctx, gitaly.DeepCopy())).To(Succeed())
		gitaly.SetName("gitlab-storage")
		Expect(webhookSuite.Live.Create(ctx, gitaly)).To(Succeed())
		Expect(change(ctx, "renamed", func(core *v2alpha1.GitLabCore) {
			*core = *with(core, `gitlab: {gitaly: {enabled: false}}`)
		})).To(Succeed())
		Expect(change(ctx, "renamed", func(core *v2alpha1.GitLabCore) { core.Spec.Chart = nil })).To(MatchError(ContainSubstring("empty volumes")))
	})
})
