package harbor_test

import (
	"context"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

var _ = Describe("The Ready condition", func() {
	// Harbor may be slow to answer. Meanwhile, nobody should take the result for the old spec for that of the new one.
	It("says Reconciling for a new generation before Harbor is asked", func(ctx context.Context) {
		env := open(ctx)
		project := env.alphaProject()
		env.createReady(ctx, project)
		patchSpec(ctx, project, `"public":true`)

		By("recording the stored reason at each request to Harbor")
		reasons := make(chan string, 10)
		env.harbor.Inspect = func(*http.Request) {
			stored := env.alphaProject()
			reload(ctx, stored)
			reasons <- conditionOf(stored, "Ready").Reason
		}
		env.reconcileToReady(ctx, project)

		Expect(reasons).To(Receive(Equal(v1alpha1.ReasonReconciling)), "the reason at the first request")
	})

	It("suggests the right name for a misspelled reference", func(ctx context.Context) {
		env, fixture := begin(ctx, "Label") // The Project alpha is Ready.

		env.createAndReconcile(ctx, withSpec(fixture.object, `"projectRef":{"name":"alpah"}`))

		Expect(readyMessage(fixture.object)).To(HaveSuffix(`did you mean "alpha"?`))
	})
})
