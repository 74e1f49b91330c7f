package gitlabcore_test

import (
	"context"
	"regexp"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// The operator cannot tell a move from the edit that corrects it, so the same advice must be right for both.
var _ = Describe("The finding about a move of data", func() {
	type move struct {
		values     string
		wantAdvice string
	}

	It("does not send the user back after the correction of a failover", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		before := gitlab.configMapData(ctx, webserviceConfig)
		gitlab.reconcileWithOnlyValues(ctx, "global: {psql: {host: standby}}")

		core := gitlab.reconcileWithOnlyValues(ctx)

		Expect(gitlab.configMapData(ctx, webserviceConfig)).To(Equal(before))
		message := expectTrue(core, v2alpha1.ConditionChangeWarning, v2alpha1.ReasonDataDetached)
		Expect(message).To(ContainSubstring("an edit back to it gets this warning too, and needs nothing more"))
		Expect(message).NotTo(ContainSubstring("revert"))
	})

	DescribeTable("blocks a correction too, without sending the user back", func(ctx context.Context, tt move) {
		gitlab := newInstanceWithOpenBao(ctx)
		gitlab.install(ctx)
		railsBefore := gitlab.configMapData(ctx, webserviceConfig)
		openBaoBefore := gitlab.configMapData(ctx, openBaoConfig)
		editAndAccept := func(values ...string) {
			GinkgoHelper()
			core := gitlab.reconcileWithOnlyValues(ctx, values...)
			message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonDataDetached)
			Expect(message).To(ContainSubstring(tt.wantAdvice))
			Expect(message).NotTo(ContainSubstring("revert"))

			gitlab.annotate(ctx, binding.AnnotationAccept, acceptEntry.FindString(message))
			gitlab.reconcile(ctx)
		}

		By("accepting a wrong move")
		editAndAccept(tt.values)
		Expect(gitlab.configMapData(ctx, webserviceConfig)).NotTo(Equal(railsBefore))

		By("accepting its correction")
		editAndAccept()
		Expect(gitlab.configMapData(ctx, webserviceConfig)).To(Equal(railsBefore))
		Expect(gitlab.configMapData(ctx, openBaoConfig)).To(Equal(openBaoBefore))
	},
		Entry("of the hostname that OpenBao has stored", move{
			values:     "global: {hosts: {gitlab: {name: git.example.org}}}",
			wantAdvice: "the one that OpenBao has stored",
		}),
		Entry("of the database", move{
			values:     "global: {psql: {database: moved}}",
			wantAdvice: "the one that GitLab's data belongs to",
		}),
		Entry("of a bucket", move{
			values:     "global: {appConfig: {lfs: {bucket: moved}}}",
			wantAdvice: "the one that GitLab's data belongs to",
		}),
	)
})

// acceptEntry matches a value of binding.AnnotationAccept, such as "bucket.4c5af47d,database.108f3764".
var acceptEntry = regexp.MustCompile(`([a-z-]+\.[0-9a-f]{8}\b,?)+`)
