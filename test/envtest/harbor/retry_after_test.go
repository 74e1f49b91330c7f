package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = DescribeTable("A Harbor that asks for a pause delays the next reconcile",
	func(ctx context.Context, retryAfter string, want time.Duration) {
		env := open(ctx)
		project := env.alphaProject()
		env.createReady(ctx, project)
		env.harbor.Fail(fakeharbor.Fault{Status: http.StatusTooManyRequests, RetryAfter: retryAfter})

		By("comparing with Harbor")
		Expect(env.pass(ctx, "Project", project)).To(HaveField("RequeueAfter", want))

		By("deleting the resource")
		Expect(w.Live.Delete(ctx, project)).To(Succeed())
		Expect(env.pass(ctx, "Project", project)).To(HaveField("RequeueAfter", want))
	},
	Entry("by the usual interval if the pause is shorter", "10", 30*time.Second),
	Entry("by a longer pause", "120", 2*time.Minute),
)
