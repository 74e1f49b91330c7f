package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("The next minor in valuesFrom, while upgrades need approval", func() {
	var i *instance

	pinNextMinor := func(ctx context.Context) {
		pin := i.configMap("pin", map[string]string{"values.yaml": "global: {gitlabVersion: 19.4.9}"})
		Expect(w.Live.Create(ctx, pin)).To(Succeed())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			reference := v2alpha1.ValuesReference{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "pin"}
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{reference}
		})
		i.pass(ctx)
	}
	runsOnlyAfterApproval := func(ctx context.Context) {
		i.pass(ctx)
		Expect(i.image(ctx)).To(HaveSuffix("v19.3.0"))

		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			metav1.SetMetaDataAnnotation(&core.ObjectMeta, v2alpha1.AnnotationApproveUpgrade, "10.4.1")
		})
		i.upgraded(ctx)
		Expect(i.image(ctx)).To(HaveSuffix("v19.4.9"))
	}

	BeforeEach(func(ctx context.Context) {
		i = old(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.RequireApproval = true })
		i.pass(ctx)
	})

	It("is refused until the chart is raised too", Label("guard"), func(ctx context.Context) {
		pinNextMinor(ctx)
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonUpgradePathBroken)

		i.asks(ctx, "10.4.1")
		runsOnlyAfterApproval(ctx)
	})

	It("does not reach the running chart while the upgrade waits", func(ctx context.Context) {
		i.asks(ctx, "10.4.1")
		i.pass(ctx)

		pinNextMinor(ctx)
		runsOnlyAfterApproval(ctx)
	})

	It("is applied without the approval's field, which can then return", func(ctx context.Context) {
		pinNextMinor(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.RequireApproval = false })
		i.pass(ctx)
		i.started(ctx)
		Expect(i.image(ctx)).To(HaveSuffix("v19.4.9"))

		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.RequireApproval = true })
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
	})
})
