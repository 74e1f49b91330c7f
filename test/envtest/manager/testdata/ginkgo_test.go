package platform_test

import (
	"os"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/webhooktest"
)

func TestWithGinkgo(t *testing.T) {
	RegisterFailHandler(Fail)
	RunSpecs(t, "Our GitLab")
}

var _ = BeforeSuite(func(ctx SpecContext) {
	stop, err := webhooktest.Start(ctx, env, webhooktest.Options{Charts: os.DirFS("charts")})
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(stop)
})

var _ = Describe("a GitLabCore", func() {
	It("is admitted with the chart's default values", func(ctx SpecContext) {
		dryRun := func() error { return k8s.Create(ctx, gitlab("right", `{}`), client.DryRunAll) }

		// On a busy machine, a dry run is told to try again.
		Eventually(dryRun, "1m", "1s").Should(Succeed())
	})

	It("is refused at a value that the chart's schema refuses", func(ctx SpecContext) {
		err := k8s.Create(ctx, gitlab("wrong", `{"global": {"hosts": {"https": "yes"}}}`))

		Expect(err).To(MatchError(ContainSubstring("spec.chart.values.global.hosts.https")))
		Expect(err).To(MatchError(ContainSubstring("[SchemaViolation]")))
	})

	It("is told what to write for a field of the vendor's newer API", func(ctx SpecContext) {
		core := gitlab("newer", `{}`)
		core.Spec.Domain = "example.com"

		err := k8s.Create(ctx, core, client.FieldValidation("Strict"))

		Expect(err).To(MatchError(ContainSubstring("write spec.hostname: gitlab.DOMAIN instead")))
	})
})
