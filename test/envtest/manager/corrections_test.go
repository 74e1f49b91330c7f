//go:build bridge

package manager_test

import (
	"fmt"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/test/polling"
)

// The periodic reconcile is off, so only a watch can bring each effect. Each step builds on those before it.
func TestACorrectionWakesAGitLabCore(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	g := NewWithT(t)
	g.SetDefaultEventuallyTimeout(patience)
	g.SetDefaultEventuallyPollingInterval(poll)
	ctx := t.Context()

	repository := serveCharts(t, listedCharts{missing: []string{"10.2.4"}})
	installed := managers.Install(t, build.Archives(t, charts.GitLab(), "10.2.1"), func(o *operator.Options) {
		o.WrapManager = polling.Disable
		o.ChartPull = operator.ChartPull{
			Repository:  repository.address,
			AllowHTTP:   true,
			CacheFolder: t.TempDir(),
			Keyring:     repository.keyring,
		}
	})
	live := installed.Live
	source := &corev1.Secret{
		Namespace:   installed.Namespace(ctx, t),
		Name:        "values",
		Annotations: map[string]string{"operator.gitlab.com/config-source": "true"},
		StringData:  map[string]string{"values.yaml": "global: {time_zone: [UTC}"},
	}
	core := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Namespace = source.Namespace
		c.Spec.Version.Version = "10.2.1"
		c.Spec.Chart = &v2alpha1.Chart{
			Values:     build.Values(build.MinimalValues),
			ValuesFrom: []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceSecret, Name: source.Name}},
		}
	})
	conditions := func(g Gomega) []metav1.Condition {
		stored := &v2alpha1.GitLabCore{}
		g.Expect(live.Get(ctx, client.ObjectKeyFromObject(core), stored)).To(Succeed())
		return stored.Status.Conditions
	}
	haveReason := func(reason string) OmegaMatcher { return ContainElement(HaveField("Reason", reason)) }

	t.Log("a Secret of valuesFrom without the label is corrected")
	must(t, live.Create(ctx, source))
	g.Eventually(func() error { return live.Create(ctx, core) }).Should(Succeed())
	g.Eventually(conditions).Should(haveReason(v2alpha1.ReasonValuesReferenceInvalid))
	must(t, live.Patch(ctx, source, jsonMergePatch(`{"stringData":{"values.yaml":"global: {time_zone: UTC}"}}`)))
	g.Eventually(conditions).Should(haveReason(v2alpha1.ReasonChartRendered))

	t.Log("an annotation answers a warning")
	warnOfRoutes := ContainElement(HaveField("Message", ContainSubstring("external-routes")))
	g.Eventually(func(g Gomega) { statusAfterRollout(ctx, g, live, core) }).Should(Succeed())
	g.Consistently(conditions, time.Second).Should(warnOfRoutes)
	externalRoutes := `{"metadata":{"annotations":{"operator.gitlab.com/external-routes":"http,ssh"}}}`
	must(t, live.Patch(ctx, core, jsonMergePatch(externalRoutes)))
	g.Eventually(conditions).ShouldNot(warnOfRoutes)

	t.Log("a requested reconcile repeats a failed download")
	must(t, live.Patch(ctx, core, jsonMergePatch(`{"spec":{"version":{"version":"10.2.4"}}}`)))
	g.Eventually(func(g Gomega) {
		// Only the periodic reconcile would report the failure, so another annotation takes its place.
		wake := fmt.Sprintf(`{"metadata":{"annotations":{"example.com/wake":%q}}}`, time.Now())
		g.Expect(live.Patch(ctx, core, jsonMergePatch(wake))).To(Succeed())
		g.Expect(conditions(g)).To(haveReason(v2alpha1.ReasonChartPullFailed))
	}).Should(Succeed())
	repository.requested.Clear()
	reconcileNow := `{"metadata":{"annotations":{"reconcile.fluxcd.io/requestedAt":"1"}}}`
	must(t, live.Patch(ctx, core, jsonMergePatch(reconcileNow)))
	g.Eventually(repository.pulled).WithArguments("10.2.4").Should(BeTrue(), "chart 10.2.4 was not pulled again")
}
