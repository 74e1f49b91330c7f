package gitlabcore_test

import (
	"context"
	"errors"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// GitLab maintains its three newest minors. The instance runs 10.4, which is maintained beside 10.6 and not beside
// 10.7.
var _ = Describe("An instance that gets no more patches", func() {
	maintainedIndex := chart.Releases{Versions: []string{"10.6.0"}}
	expectNoPatchWarning := func(core *v2alpha1.GitLabCore) {
		GinkgoHelper()
		expectNoCondition(core, v2alpha1.ConditionPatchesStopped)
		expectTrue(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonUpgradePathValid)
	}
	expectUnmaintained := func(core *v2alpha1.GitLabCore) {
		GinkgoHelper()
		message := expectTrue(core, v2alpha1.ConditionPatchesStopped, v2alpha1.ReasonMinorUnmaintained)
		Expect(message).To(ContainSubstring("10.5 or later"))
		expectFalse(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonRepositoryUnreachable)
	}

	DescribeTable("stays Ready, and reports its old minor", func(ctx context.Context, version v2alpha1.VersionSpec) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version = version })
		gitlab.createServerSecrets(ctx)
		core := gitlab.runUntilReadyWithIndex(ctx, maintainedIndex)
		expectNoPatchWarning(core)

		By("reading an index with 10.7, which can no longer be refreshed")
		staleIndex := chart.Releases{Versions: []string{"10.7.0"}, Stale: errors.New("401")}
		core = gitlab.runUntilReadyWithIndex(ctx, staleIndex)
		expectUnmaintained(core)

		By("remembering that after a restart, before any index is read")
		gitlab.restartOperator()
		core = gitlab.runUntilReadyWithIndex(ctx, chart.Releases{Unread: true})
		expectUnmaintained(core)

		By("reading the first index again")
		core = gitlab.runUntilReadyWithIndex(ctx, maintainedIndex)
		expectNoPatchWarning(core)
	},
		Entry("with a fixed version", v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "10.4.1"}),
		Entry("if it follows patches", v2alpha1.VersionSpec{Type: v2alpha1.VersionPatch, Minor: "10.4"}),
	)

	// Chart 10.4.1 would run GitLab 19.4.1, but the values pin 19.4.0.
	It("names the value that holds its images back, until that is removed", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.4.1"
			core.Spec.Chart.Values.Raw = mergeYAML(build.MinimalValues, "global: {gitlabVersion: 19.4.0}")
		})
		gitlab.createServerSecrets(ctx)
		core := gitlab.runUntilReadyWithIndex(ctx, maintainedIndex)
		message := expectTrue(core, v2alpha1.ConditionPatchesStopped, v2alpha1.ReasonImagesHeldBack)
		Expect(message).To(ContainSubstring("global.gitlabVersion"))

		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Chart.Values = build.Values(build.MinimalValues) })
		core = gitlab.runUntilReadyWithIndex(ctx, maintainedIndex)
		expectNoPatchWarning(core)
	})
})

// indexedFacts adds the index of a chart repository to the facts of the suite.
type indexedFacts struct {
	plan.Facts

	releases chart.Releases
}

func (f indexedFacts) Releases(string) chart.Releases { return f.releases }

// runUntilReadyWithIndex reconciles with an index until the instance is Ready.
func (i *instance) runUntilReadyWithIndex(ctx context.Context, releases chart.Releases) *v2alpha1.GitLabCore {
	GinkgoHelper()
	i.reconciler.Reviewer.Facts = indexedFacts{i.reconciler.Reviewer.Facts, releases}
	const rolloutsUntilReady = 2
	for range rolloutsUntilReady {
		i.reconcile(ctx)
		Expect(world.EndJobs(ctx, w.Live, i.namespace)).To(Succeed())
		i.finishRollouts(ctx)
	}

	core := i.reconcile(ctx)
	expectReady(core)
	Expect(core).To(expect.ObeyStatusLaws())
	return core
}
