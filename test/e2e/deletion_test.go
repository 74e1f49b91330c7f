//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// releaseObjects lists what the releases of a namespace have, cluster-scoped objects included, with the UID of each.
func releaseObjects(ctx context.Context, ns string, of []string) []string {
	GinkgoHelper()
	var out []string
	for _, kind := range of {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(listKind(kind))
		Expect(cluster.List(ctx, list, client.MatchingLabels{object.LabelReleaseNamespace: ns})).To(Succeed())
		for _, o := range list.Items {
			out = append(out, fmt.Sprintf("%s %s %s", kind, o.Name, o.UID))
		}
	}
	return out
}

func awaitGone(ctx context.Context, o client.Object) {
	GinkgoHelper()
	Eventually(func() error { return cluster.Get(ctx, client.ObjectKeyFromObject(o), o) }).
		WithContext(ctx).WithTimeout(3 * time.Minute).WithPolling(300 * time.Millisecond).Should(Satisfy(apierrors.IsNotFound))
}

// allKinds creates a GitLabCore with a GatewayClass and a GitLabSecrets, a Siphon and an Orbit.
func allKinds(ctx context.Context, ns string) []plan.Object {
	GinkgoHelper()
	core, siphon, orbit := instance(ns), build.Siphon(), build.Orbit()
	build.WithClickHouse(core)
	core.Spec.Version.Version = "10.5.0"
	// The chart's own GitLabSecrets has RSA keys, which take long.
	core.Spec.Chart.Values = build.Values(`{"prometheus":{"install":false},"shared-secrets":{"enabled":false},
		"gitlab":{"toolbox":{"enabled":false},"sidekiq":{"enabled":false},"gitaly":{"persistence":{"enabled":false}}},
		"extraResources":[{"apiVersion":"apps.gitlab.com/v2alpha1","kind":"GitLabSecrets","metadata":{"name":"instance"},
		"spec":{"secrets":[{"name":"token","generators":[{"type":"random","key":"token","charset":"alphanumeric","length":32}]}]}}]}`)
	core.Spec.Networking = &v2alpha1.Networking{EnvoyGatewayController: &v2alpha1.EnvoyGatewayController{ControllerName: "gateway.example.com/shared"}}
	siphon.Spec.GitLabRef.Name, orbit.Spec.GitLabRef.Name = core.Name, core.Name
	siphon.Spec.Tables = &v2alpha1.SiphonTables{Source: v2alpha1.TablesSourceImageVolume}
	resources := []plan.Object{orbit, siphon, core}
	for _, o := range resources {
		o.SetNamespace(ns)
		Expect(cluster.Create(ctx, o)).To(Succeed())
	}
	return resources
}

var _ = Describe("Deletion with a garbage collector", func() {
	It("does what was asked for, whether the manager or the collector is first", func(ctx context.Context) {
		type trial struct {
			policy    metav1.DeletionPropagation
			ns        string
			resources []plan.Object
			objects   []string
			secrets   map[string]string
		}
		watched := []string{
			"apps/v1/Deployment", "apps/v1/StatefulSet", "v1/Service", "gateway.networking.k8s.io/v1/GatewayClass", "apps.gitlab.com/v2alpha1/GitLabSecrets",
		}
		process := manager()
		DeferCleanup(func() { _ = process.Process.Kill(); _ = process.Wait() })
		var trials []*trial
		for _, policy := range slices.Repeat([]metav1.DeletionPropagation{
			metav1.DeletePropagationOrphan, metav1.DeletePropagationForeground, metav1.DeletePropagationBackground,
		}, 2) {
			ns := namespace(ctx)
			trials = append(trials, &trial{policy: policy, ns: ns, resources: allKinds(ctx, ns)})
		}
		for _, t := range trials {
			orbit := t.resources[0]
			Eventually(func(g Gomega) {
				g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(orbit), orbit)).To(Succeed())
				g.Expect(orbit.GetReleaseStatus().Version).NotTo(BeEmpty(), "%v", orbit.GetReleaseStatus().Conditions)
			}).WithContext(ctx).WithTimeout(8 * time.Minute).WithPolling(time.Second).Should(Succeed())
			t.objects, t.secrets = releaseObjects(ctx, t.ns, watched), secretDigests(ctx, t.ns)
			Expect(t.objects).To(ContainElements(ContainSubstring("GatewayClass"), ContainSubstring("GitLabSecrets"), ContainSubstring("siphon"), ContainSubstring("orbit")))
		}
		each := func(some []*trial, do func(*trial, plan.Object)) {
			for _, t := range some {
				for _, o := range t.resources {
					do(t, o)
				}
			}
		}
		remove := func(t *trial, o plan.Object) {
			Expect(cluster.Delete(ctx, o, client.PropagationPolicy(t.policy))).To(Succeed())
		}

		By("deleting while the manager is stopped, until the collector is done")
		kill(process)
		each(trials[:3], remove)
		each(trials[:3], func(_ *trial, o plan.Object) {
			Eventually(func() ([]string, error) {
				err := cluster.Get(ctx, client.ObjectKeyFromObject(o), o)
				return o.GetFinalizers(), err
			}).WithContext(ctx).WithTimeout(3 * time.Minute).WithPolling(300 * time.Millisecond).Should(HaveLen(1))
		})
		process = manager()
		each(trials[:3], func(_ *trial, o plan.Object) { awaitGone(ctx, o) })
		By("deleting while it runs")
		each(trials[3:], remove)
		each(trials[3:], func(_ *trial, o plan.Object) { awaitGone(ctx, o) })

		for _, t := range slices.Backward(trials) {
			left := func() []string { return releaseObjects(ctx, t.ns, watched) }
			if t.policy == metav1.DeletePropagationOrphan {
				Consistently(left).WithTimeout(2 * time.Second).WithPolling(time.Second).Should(Equal(t.objects))
			} else {
				Eventually(left).WithContext(ctx).WithTimeout(time.Minute).WithPolling(time.Second).Should(BeEmpty(), "%s", t.policy)
			}
			Expect(secretDigests(ctx, t.ns)).To(Equal(t.secrets), "%s", t.policy)
			Expect(cluster.Get(ctx, client.ObjectKey{Namespace: t.ns, Name: "instance-version-record"}, &corev1.ConfigMap{})).To(Succeed())
		}
	}, NodeTimeout(15*time.Minute))
})
