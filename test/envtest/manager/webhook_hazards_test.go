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

var _ = Describe("An update that changes immutable fields", func() {
	growVolume := setValues(`gitlab: {gitaly: {persistence: {size: 900Gi}}}`)
	removeValues := func(core *v2alpha1.GitLabCore) { core.Spec.Chart = nil }
	suspend := func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = true }
	resume := func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = false }
	cannotBeUpdated := ContainSubstring("cannot be updated")

	// followAdvice suspends the instance, deletes the StatefulSet without its pods, and resumes with the edit.
	followAdvice := func(ctx context.Context, gitaly client.Object, edit func(*v2alpha1.GitLabCore)) error {
		GinkgoHelper()
		namespace := gitaly.GetNamespace()
		Expect(change(ctx, namespace, suspend)).To(Succeed())
		Expect(webhookSuite.Live.Delete(ctx, gitaly, client.PropagationPolicy("Orphan"))).To(Succeed())
		return change(ctx, namespace, func(core *v2alpha1.GitLabCore) {
			edit(core)
			resume(core)
		})
	}

	It("is refused for a larger volume until the StatefulSet is deleted", func(ctx SpecContext) {
		const namespace = "resized"
		gitaly := createWithWorkloads(ctx, namespace)

		By("admitting another host name")
		Expect(change(ctx, namespace, rehost)).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(cannotBeUpdated))

		By("advising to move the data if the storage class changes too")
		err := change(ctx, namespace, setValues(`gitlab: {gitaly: {persistence: {size: 900Gi, storageClass: fast}}}`))
		Expect(err).To(MatchError(And(
			cannotBeUpdated,
			ContainSubstring("move the data"),
			MatchRegexp(`(?s)already have the new class.*--cascade=orphan`),
		)))

		By("naming the value and the command if only the size changes")
		err = change(ctx, namespace, growVolume)
		Expect(err).To(MatchError(And(
			cannotBeUpdated,
			ContainSubstring("spec.chart.values.gitlab.gitaly.persistence.size"),
			ContainSubstring("kubectl delete statefulset gitlab-gitaly -n resized --cascade=orphan"),
		)))

		By("admitting the size after that command")
		Expect(followAdvice(ctx, gitaly, growVolume)).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(cannotBeUpdated))
	})

	It("is refused for another storage class until the StatefulSet is deleted", func(ctx SpecContext) {
		const namespace = "moved"
		gitaly := createWithWorkloads(ctx, namespace)
		changeClass := setValues(`gitlab: {gitaly: {persistence: {storageClass: fast}}}`)

		err := change(ctx, namespace, changeClass)
		Expect(err).To(MatchError(
			ContainSubstring("kubectl delete statefulset gitlab-gitaly -n moved --cascade=orphan")))

		Expect(followAdvice(ctx, gitaly, changeClass)).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(cannotBeUpdated))
	})

	It("blocks neither other edits nor its own revert once it is stored", func(ctx SpecContext) {
		const namespace = "stuck"
		createWithWorkloads(ctx, namespace)

		By("storing a larger volume while the instance is suspended")
		Expect(change(ctx, namespace, suspend)).To(Succeed())
		Expect(change(ctx, namespace, growVolume)).To(Succeed())
		Expect(change(ctx, namespace, resume)).To(Succeed())

		By("admitting another host name with a warning")
		Expect(change(ctx, namespace, rehost)).To(Succeed())
		Expect(webhookSuite.warned.take()).To(ContainElement(cannotBeUpdated))

		By("admitting the revert without one")
		Expect(change(ctx, namespace, removeValues)).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(cannotBeUpdated))
	})

	It("is refused when a StatefulSet would continue on empty volumes", func(ctx SpecContext) {
		const namespace = "renamed"
		gitaly := createWithWorkloads(ctx, namespace)

		By("giving the live StatefulSet another name, and turning Gitaly off")
		Expect(webhookSuite.Live.Delete(ctx, gitaly.DeepCopy())).To(Succeed())
		gitaly.SetName("gitlab-storage")
		Expect(webhookSuite.Live.Create(ctx, gitaly)).To(Succeed())
		Expect(change(ctx, namespace, setValues(`gitlab: {gitaly: {enabled: false}}`))).To(Succeed())

		By("refusing to turn it on under the chart's name")
		err := change(ctx, namespace, removeValues)
		Expect(err).To(MatchError(ContainSubstring("empty volumes")))
	})
})

// setValues returns an edit that replaces the chart values.
func setValues(values string) func(*v2alpha1.GitLabCore) {
	return func(core *v2alpha1.GitLabCore) { *core = *with(core, values) }
}

// createWithWorkloads stores a GitLabCore and its rendered workloads, and returns Gitaly's StatefulSet.
func createWithWorkloads(ctx context.Context, namespace string) (gitaly *unstructured.Unstructured) {
	GinkgoHelper()
	core := good(webhookSuite.namespace(ctx, namespace))
	review, err := webhookSuite.offline.Review(ctx, admit.Request{New: untyped(core)})
	Expect(err).NotTo(HaveOccurred())
	Expect(webhookSuite.Live.Create(ctx, core)).To(Succeed())

	for _, u := range review.Plan.Rendered.Objects {
		u.SetNamespace(namespace)
		switch u.GetKind() {
		case "StatefulSet", "Deployment", "Job", "Service", "PersistentVolumeClaim":
			Expect(webhookSuite.Live.Create(ctx, u.DeepCopy())).To(Succeed())
		}
		if u.GetKind() == "StatefulSet" && u.GetName() == "gitlab-gitaly" {
			gitaly = u
		}
	}
	Expect(gitaly).NotTo(BeNil(), "the chart renders no StatefulSet gitlab-gitaly")
	return gitaly
}
