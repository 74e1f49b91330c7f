package gitlabcore_test

import (
	"context"
	"errors"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// indexedFacts are the facts of the suite, with what an index says.
type indexedFacts struct {
	plan.Facts

	releases chart.Releases
}

func (f indexedFacts) Releases(string) chart.Releases { return f.releases }

// readyBeside reconciles with an index until the instance is Ready.
func (i *instance) readyBeside(ctx context.Context, releases chart.Releases) *v2alpha1.GitLabCore {
	GinkgoHelper()
	i.reconciler.Reviewer.Facts = indexedFacts{i.reconciler.Reviewer.Facts, releases}
	for range 2 {
		i.pass(ctx)
		Expect(world.EndJobs(ctx, w.Live, i.namespace)).To(Succeed())
		i.rolledOut(ctx)
	}
	core := i.pass(ctx)
	says(core, v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
	Expect(core).To(expect.ObeyStatusLaws())
	return core
}

var _ = Describe("An instance that gets no more patches", func() {
	current := chart.Releases{Versions: []string{"10.6.0"}}
	isPatched := func(core *v2alpha1.GitLabCore) {
		GinkgoHelper()
		Expect(apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionPatchesStopped)).To(BeNil())
		says(core, v2alpha1.ConditionUpgradeable, metav1.ConditionTrue, v2alpha1.ReasonUpgradePathValid)
	}

	DescribeTable("stays Ready, and says what the index shows, also after a restart", func(ctx context.Context, version v2alpha1.VersionSpec) {
		i := create(ctx, small)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version = version })
		i.serverSecrets(ctx)
		isPatched(i.readyBeside(ctx, current))
		for _, releases := range []chart.Releases{{Versions: []string{"10.7.0"}, Stale: errors.New("401")}, {Unread: true}} {
			if releases.Unread {
				i.restart()
			}
			core := i.readyBeside(ctx, releases)
			Expect(says(core, v2alpha1.ConditionPatchesStopped, metav1.ConditionTrue, v2alpha1.ReasonMinorUnmaintained)).To(ContainSubstring("10.5 or later"))
			says(core, v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonRepositoryUnreachable)
		}
		isPatched(i.readyBeside(ctx, current))
	},
		Entry("with a fixed version", v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "10.4.1"}),
		Entry("if it follows patches", v2alpha1.VersionSpec{Type: v2alpha1.VersionPatch, Minor: "10.4"}),
	)

	It("names the value that holds its images back, until that is removed", func(ctx context.Context) {
		i := create(ctx, small)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.4.1"
			core.Spec.Chart.Values.Raw = merged(build.MinimalValues, "global: {gitlabVersion: 19.4.0}")
		})
		i.serverSecrets(ctx)
		core := i.readyBeside(ctx, current)
		Expect(says(core, v2alpha1.ConditionPatchesStopped, metav1.ConditionTrue, v2alpha1.ReasonImagesHeldBack)).To(ContainSubstring("global.gitlabVersion"))
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Chart.Values = build.Values(build.MinimalValues) })
		isPatched(i.readyBeside(ctx, current))
	})
})
