package gitlabcore_test

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// Flux manages the objects of a HelmRelease until it is suspended, and would compete with the operator for them.
var _ = Describe("A release of Flux", func() {
	// The version record exists here, so the operator needs no Helm release to learn the version. It must look for the
	// HelmRelease all the same.
	It("is adopted only once its HelmRelease is suspended", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")

		By("turning the instance into the release of an active HelmRelease")
		gitlab.restoreFromBackup(ctx, func(obj *unstructured.Unstructured) bool {
			return obj.GetName() == versionRecord || world.AsHelm(obj)
		})
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.AdoptHelmRelease = true })

		helmRelease := parseObject(fmt.Sprintf(`
kind: HelmRelease
metadata: {namespace: flux-system, name: elsewhere}
spec: {releaseName: instance, targetNamespace: %s}
`, gitlab.namespace))
		reviewer := gitlab.reconciler.Reviewer
		reviewer.Facts = withHelmRelease{Facts: reviewer.Facts, release: helmRelease}

		By("changing nothing, and not revealing a name from another namespace")
		before := gitlab.webservice(ctx)
		for range 2 { // The refusal must last.
			core := gitlab.reconcile(ctx)
			message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonHelmReleaseExists)
			Expect(message).To(ContainSubstring("is not suspended"))
			Expect(message).NotTo(ContainSubstring("elsewhere"))
		}
		Expect(gitlab.webservice(ctx)).To(Equal(before))

		By("suspending the HelmRelease")
		Expect(unstructured.SetNestedField(helmRelease.Object, true, "spec", "suspend")).To(Succeed())
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonChartRendered)
	})
})

// withHelmRelease are the facts of a cluster that has one HelmRelease.
type withHelmRelease struct {
	plan.Facts
	release *unstructured.Unstructured
}

func (f withHelmRelease) HelmReleases(context.Context, string) ([]unstructured.Unstructured, error) {
	return []unstructured.Unstructured{*f.release}, nil
}
