package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// withHelmRelease are the facts of a cluster that has one HelmRelease.
type withHelmRelease struct {
	plan.Facts
	release unstructured.Unstructured
}

func (f withHelmRelease) HelmReleases(context.Context, string) ([]unstructured.Unstructured, error) {
	return []unstructured.Unstructured{f.release}, nil
}

var _ = Describe("A release of Flux", func() {
	It("is adopted only once its HelmRelease is suspended, although its version is known from the namespace", func(ctx context.Context) {
		i := old(ctx)
		i.restore(ctx, func(u *unstructured.Unstructured) bool { return u.GetName() == versionRecord || world.AsHelm(u) })
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.AdoptHelmRelease = true })
		spec := map[string]any{"releaseName": "instance", "targetNamespace": i.namespace}
		i.reconciler.Reviewer.Facts = withHelmRelease{Facts: i.reconciler.Reviewer.Facts, release: unstructured.Unstructured{Object: map[string]any{
			"kind": "HelmRelease", "metadata": map[string]any{"namespace": "flux-system", "name": "elsewhere"}, "spec": spec,
		}}}
		before := i.webservice(ctx)
		for range 2 {
			Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonHelmReleaseExists)).
				To(And(ContainSubstring("is not suspended"), Not(ContainSubstring("elsewhere"))))
		}
		Expect(i.webservice(ctx)).To(Equal(before))

		spec["suspend"] = true
		says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionTrue, v2alpha1.ReasonChartRendered)
	})
})
