package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// defaultProxySettings are settings that Harbor 2.12 does not know, each with the value that it has when absent.
const defaultProxySettings = `{"max_upstream_conn":"-1","proxy_cache_local_on_not_found":"false",
	"proxy_referrer_api":"false"}`

// An older Harbor accepts proxy settings that it does not know, and silently drops them.
// The operator reads each write back, and reports FieldsNotStored. The cache of these specs is checked every 30
// seconds. It sets max_upstream_conn, which 2.15 knows, and proxy_cache_filter_pattern, which only the development
// version knows.
var _ = Describe("Reading back", func() {
	It("follows a proxy cache through two upgrades of Harbor", func(ctx context.Context) {
		env := openSimulated(ctx, fakeharbor.Release212)
		project := env.createFilteredCache(ctx)
		message := env.reconcileExpectingNotStored(ctx, project)
		Expect(message).To(MatchRegexp(`v2\.12\.4.*max_upstream_conn.*filter_pattern`))

		By("serving the resources that refer to it")
		env.createReady(ctx, env.robot("puller"))
		env.expectValidToken(ctx)

		By("only reading in each interval")
		env.harbor.Requests() // Forget the requests so far.
		Expect(env.pass(ctx, "Project", project)).To(HaveField("RequeueAfter", 30*time.Second))
		Expect(env.harbor.Requests()).To(Equal([]string{"GET /projects/alpha", "GET /systeminfo"}))

		By("correcting the drift of other fields")
		env.harbor.Change("projects", env.samples()["Project"].drift) // Turns auto_scan off.
		env.reconcileExpectingNotStored(ctx, project)
		Expect(env.drainEvents()).To(HaveSuffix("differed from the spec; changed: metadata.auto_scan"))

		By("storing one of the two settings in Harbor 2.15")
		env.harbor.SetVersion(fakeharbor.Release215)
		Expect(env.reconcileExpectingNotStored(ctx, project)).NotTo(ContainSubstring("max_upstream_conn"))

		By("storing the other in the development version")
		env.restart()
		env.harbor.SetVersion(fakeharbor.Development)
		env.reconcileToReady(ctx, project)
		Expect(env.drainEvents()).NotTo(ContainSubstring(v1alpha1.EventDriftCorrected))
	})

	It("names only the dropped settings that would have an effect", func(ctx context.Context) {
		env := openSimulated(ctx, fakeharbor.Release212)
		project := env.createFilteredCache(ctx)
		patchSpec(ctx, project, `"metadata":`+defaultProxySettings)
		Expect(env.reconcileExpectingNotStored(ctx, project)).
			To(ContainSubstring("store spec.metadata.proxy_cache_filter_pattern;"))

		By("naming a setting once it differs from its default")
		patchSpec(ctx, project, `"metadata":{"proxy_referrer_api":"true"}`)
		Expect(env.reconcileExpectingNotStored(ctx, project)).To(ContainSubstring("proxy_referrer_api"))

		By("still writing a default over another value")
		env.harbor.SetVersion(fakeharbor.Development)
		env.reconcileToReady(ctx, project)
		patchSpec(ctx, project, `"metadata":`+defaultProxySettings)
		env.reconcileToReady(ctx, project)
		Expect(env.harbor.Objects("projects")[0]["metadata"]).To(HaveKeyWithValue("proxy_referrer_api", "false"))
	})

	It("writes again after growing pauses if Harbor's version is unknown", func(ctx context.Context) {
		env := openSimulated(ctx, fakeharbor.Release212)
		now := time.Now()
		env.settings.Now = func() time.Time { return now }
		env.restart()
		env.harbor.Fail(fakeharbor.Fault{Path: "/systeminfo", Status: http.StatusForbidden})

		project := env.createFilteredCache(ctx)
		Expect(env.reconcileExpectingNotStored(ctx, project)).To(HavePrefix("Harbor accepted"))

		By("trying again after one hour")
		now = now.Add(time.Hour)
		env.reconcileExpectingNotStored(ctx, project)

		By("waiting two hours for the next attempt, although Harbor is upgraded")
		env.harbor.SetVersion(fakeharbor.Development)
		now = now.Add(time.Hour)
		env.expectNoWrites(func() { env.reconcileExpectingNotStored(ctx, project) })

		By("storing the settings when the two hours are over")
		now = now.Add(time.Hour)
		env.reconcileToReady(ctx, project)
	})

	DescribeTable("is Ready once the fields are removed", func(ctx context.Context, version fakeharbor.Version) {
		env := openSimulated(ctx, version)
		project := env.createFilteredCache(ctx)
		env.reconcile(ctx, project)

		patchSpec(ctx, project, `"metadata":null`)
		env.reconcileToReady(ctx, project)
		env.reconcileWithoutWrites(ctx, project)
	},
		Entry("where Harbor dropped them", fakeharbor.Release212),
		Entry("where Harbor stored them", fakeharbor.Development),
	)
})

// createFilteredCache creates a proxy cache with one setting of Harbor 2.14.1, and one that no release has.
func (s *stage) createFilteredCache(ctx context.Context) lifecycle.Managed {
	GinkgoHelper()

	s.createReady(ctx, s.upstreamRegistry())

	project := s.alphaProjectWith(`"registryRef":{"name":"upstream"},"driftDetectionInterval":"30s",
		"metadata":{"auto_scan":"true","max_upstream_conn":"5","proxy_cache_filter_pattern":"library/**"}`)
	create(ctx, project)

	return project
}
