//go:build bridge

package manager_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
)

var _ = Describe("A rule over objects", func() {
	It("is compared per offender, at admission and by the reconciler", func(ctx context.Context) {
		namespace := selected(ctx, "offenders")
		more := settings(namespace, "2")
		Expect(policyWorld.Live.Create(ctx, more)).To(Succeed())
		core := withReplicas(namespace, "2", v2alpha1.ValuesReference{Kind: v2alpha1.ValuesReferenceConfigMap, Name: more.Name})
		Expect(write(ctx, core)).To(Succeed())
		setEnv := func(env string) error {
			return policyWorld.Live.Patch(ctx, core, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"chart":{"values":{"global":{"extraEnv":`+env+`}}}}}`)))
		}
		Expect(setEnv(`{"A":"debug-alpha","B":"debug-beta"}`)).To(Succeed())
		Eventually(func(g Gomega) {
			g.Expect(policyWorld.Live.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
			g.Expect(core.Status.Version).NotTo(BeEmpty(), "%v", core.Status.Conditions)
		}, patience, poll).Should(Succeed(), "the release runs before the policy exists")

		p := policy("offenders")
		p.Spec.Validations = append(p.Spec.Validations, v1alpha1.Validation{Message: "no debugging", Expression: `objects.all(o,
			!(o.kind in ['Deployment', 'Job']) || o.spec.template.spec.containers.all(c,
				!has(c.env) || c.env.all(e, !has(e.value) || !e.value.startsWith('debug-'))))`})
		Expect(write(ctx, p)).To(Succeed())
		known(ctx, "offenders")
		recorded := func(g Gomega) []string {
			now := &v2alpha1.GitLabCore{}
			g.Expect(policyWorld.Live.Get(ctx, client.ObjectKeyFromObject(core), now)).To(Succeed())
			g.Expect(now.Status.Policies).NotTo(BeNil(), "%v", now.Status.Conditions)
			g.Expect(now.Status.Policies.Refused).To(BeEmpty())
			return now.Status.Policies.Offenders
		}

		Expect(setEnv(`{"UNRELATED":"yes"}`)).To(Succeed(), "it renames the migrations Job")
		Eventually(recorded, patience, poll).ShouldNot(BeEmpty())
		both := len(recorded(Default))
		Expect(causes(setEnv(`{"C":"debug-gamma"}`))).To(And(
			HaveEach(HavePrefix("spec.chart.values.global.extraEnv.C: no debugging Details: ")), ContainElement(ContainSubstring("Details: Job "))))
		Expect(setEnv(`{"A":null}`)).To(Succeed())
		Eventually(recorded, patience, poll).Should(HaveLen(both / 2))

		more.Data["values.yaml"] = "global: {extraEnv: {C: debug-gamma}}"
		Expect(policyWorld.Live.Update(ctx, more)).To(Succeed())
		reported(ctx, namespace, v2alpha1.ConditionInitialized, metav1.ConditionFalse, "no debugging")
		Expect(policyWorld.Live.Update(ctx, settings(namespace, "2"))).To(Succeed())
		Eventually(recorded, patience, poll).Should(HaveLen(both / 2))
	})
})
