package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// The operator cannot tell a move from the edit that corrects it, so the same advice must be right for both.
var _ = Describe("The warning about a move of data", func() {
	type move struct {
		values     string
		wantAdvice string
	}

	DescribeTable("does not send the user back after a correction", func(ctx context.Context, tt move) {
		gitlab := newInstanceWithOpenBao(ctx)
		gitlab.install(ctx)
		railsBefore := gitlab.configMapData(ctx, webserviceConfig)
		openBaoBefore := gitlab.configMapData(ctx, openBaoConfig)

		By("warning of the move")
		core := gitlab.reconcileWithOnlyValues(ctx, tt.values)
		message := expectTrue(core, v2alpha1.ConditionChangeWarning, v2alpha1.ReasonDataDetached)
		Expect(message).To(ContainSubstring(tt.wantAdvice))
		Expect(message).NotTo(ContainSubstring("revert"))

		By("applying the correction, whose warning asks for nothing more")
		core = gitlab.reconcileWithOnlyValues(ctx)
		Expect(gitlab.configMapData(ctx, webserviceConfig)).To(Equal(railsBefore))
		Expect(gitlab.configMapData(ctx, openBaoConfig)).To(Equal(openBaoBefore))
		message = expectTrue(core, v2alpha1.ConditionChangeWarning, v2alpha1.ReasonDataDetached)
		Expect(message).To(ContainSubstring("an edit back to it gets this warning too, and needs nothing more"))
		Expect(message).NotTo(ContainSubstring("revert"))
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
