//go:build bridge

package manager_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
)

var _ = Describe("A ReleasePolicy over rendered objects", func() {
	const policyName = "offenders"
	noDebugValues := v1alpha1.Validation{
		Message: "no debugging",
		Expression: `objects.all(o,
			!(o.kind in ['Deployment', 'Job']) || o.spec.template.spec.containers.all(c,
				!has(c.env) || c.env.all(e, !has(e.value) || !e.value.startsWith('debug-'))))`,
	}

	It("tolerates existing violations and refuses new ones, also in the reconciler", func(ctx context.Context) {
		const allowedReplicas = "2" // The suite's policy also has a rule about replicas.
		namespace := selected(ctx, policyName)
		configMap := settings(namespace, allowedReplicas)
		Expect(policyWorld.Live.Create(ctx, configMap)).To(Succeed())
		valuesFrom := v2alpha1.ValuesReference{Kind: v2alpha1.ValuesReferenceConfigMap, Name: configMap.Name}
		core := withReplicas(namespace, allowedReplicas, valuesFrom)
		Expect(write(ctx, core)).To(Succeed())
		offenders := func(g Gomega) []string { return toleratedOffenders(ctx, g, core) }

		By("running a release with two debug values before the policy exists")
		Expect(patchExtraEnv(ctx, core, `{"A":"debug-alpha","B":"debug-beta"}`)).To(Succeed())
		Eventually(func(g Gomega) {
			g.Expect(policyWorld.Live.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
			g.Expect(core.Status.Version).NotTo(BeEmpty(), "%v", core.Status.Conditions)
		}, patience, poll).Should(Succeed())

		By("creating the policy, and waiting until the manager enforces it")
		releasePolicy := policy(policyName)
		releasePolicy.Spec.Validations = append(releasePolicy.Spec.Validations, noDebugValues)
		Expect(write(ctx, releasePolicy)).To(Succeed())
		known(ctx, policyName)

		By("admitting an unrelated edit, although it renames the offending migrations Job")
		Expect(patchExtraEnv(ctx, core, `{"UNRELATED":"yes"}`)).To(Succeed())
		Eventually(offenders, patience, poll).ShouldNot(BeEmpty())
		offendersPerValue := len(offenders(Default)) / 2

		By("refusing a third debug value, and blaming only that one")
		err := patchExtraEnv(ctx, core, `{"C":"debug-gamma"}`)
		Expect(causes(err)).To(HaveEach(HavePrefix("spec.chart.values.global.extraEnv.C: no debugging Details: ")))
		Expect(causes(err)).To(ContainElement(ContainSubstring("Details: Job ")))

		By("admitting the removal of one of the two values")
		Expect(patchExtraEnv(ctx, core, `{"A":null}`)).To(Succeed())
		Eventually(offenders, patience, poll).Should(HaveLen(offendersPerValue))

		By("refusing in the reconciler a debug value from the ConfigMap")
		configMap.Data["values.yaml"] = "global: {extraEnv: {C: debug-gamma}}"
		Expect(policyWorld.Live.Update(ctx, configMap)).To(Succeed())
		reported(ctx, namespace, v2alpha1.ConditionInitialized, metav1.ConditionFalse, "no debugging")

		By("recovering when the ConfigMap is reverted")
		Expect(policyWorld.Live.Update(ctx, settings(namespace, allowedReplicas))).To(Succeed())
		Eventually(offenders, patience, poll).Should(HaveLen(offendersPerValue))
	})
})

// patchExtraEnv merges a JSON object into the value global.extraEnv.
func patchExtraEnv(ctx context.Context, core *v2alpha1.GitLabCore, env string) error {
	patch := jsonMergePatch(`{"spec":{"chart":{"values":{"global":{"extraEnv":` + env + `}}}}}`)
	return policyWorld.Live.Patch(ctx, core, patch)
}

// toleratedOffenders returns the violations in the stored status, and fails if a policy refuses the instance.
func toleratedOffenders(ctx context.Context, g Gomega, core *v2alpha1.GitLabCore) []string {
	now := &v2alpha1.GitLabCore{}
	g.Expect(policyWorld.Live.Get(ctx, client.ObjectKeyFromObject(core), now)).To(Succeed())
	g.Expect(now.Status.Policies).NotTo(BeNil(), "%v", now.Status.Conditions)
	g.Expect(now.Status.Policies.Refused).To(BeEmpty())
	return now.Status.Policies.Offenders
}
