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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

var _ = Describe("Deleting a GitLabCore, a Siphon and an Orbit", func() {
	It("follows the propagation policy, whether manager or garbage collector is first", func(ctx context.Context) {
		operator := manager()
		DeferCleanup(func() { killIfRunning(operator) })

		By("installing them twice for each policy")
		whileStopped := installForEachPolicy(ctx)
		whileRunning := installForEachPolicy(ctx)
		all := slices.Concat(whileStopped, whileRunning)
		for _, trial := range all {
			trial.awaitInstalled(ctx)
		}

		By("deleting while the manager is stopped, until the garbage collector is done")
		kill(operator)
		for _, trial := range whileStopped {
			trial.deleteResources(ctx)
		}
		for _, trial := range whileStopped {
			trial.awaitOnlyOperatorFinalizer(ctx)
		}

		By("starting the manager, which finishes those deletions")
		operator = manager()
		for _, trial := range whileStopped {
			trial.awaitResourcesGone(ctx)
		}

		By("deleting while the manager runs")
		for _, trial := range whileRunning {
			trial.deleteResources(ctx)
		}
		for _, trial := range whileRunning {
			trial.awaitResourcesGone(ctx)
		}

		for _, trial := range slices.Backward(all) {
			By(fmt.Sprintf("checking what the policy %s left in %s", trial.policy, trial.ns))
			remaining := func() []string { return releaseObjects(ctx, trial.ns) }
			if trial.policy == metav1.DeletePropagationOrphan {
				Consistently(remaining, 2*time.Second, time.Second).Should(Equal(trial.objectsBefore))
			} else {
				Eventually(ctx, remaining, time.Minute, time.Second).Should(BeEmpty())
			}

			// Every policy keeps the Secrets and the record of the version.
			Expect(secretDigests(ctx, trial.ns)).To(Equal(trial.secretsBefore))
			versionRecord := client.ObjectKey{Namespace: trial.ns, Name: "instance-version-record"}
			Expect(cluster.Get(ctx, versionRecord, &corev1.ConfigMap{})).To(Succeed())
		}
	}, NodeTimeout(15*time.Minute))
})

// deletionTrial is a namespace whose resources are deleted with one policy.
type deletionTrial struct {
	policy        metav1.DeletionPropagation
	ns            string
	resources     []plan.Object // The Orbit, the Siphon and the GitLabCore, in this order.
	objectsBefore []string
	secretsBefore map[string]string
}

// installForEachPolicy creates the resources in a new namespace for each propagation policy.
func installForEachPolicy(ctx context.Context) []*deletionTrial {
	GinkgoHelper()
	trials := []*deletionTrial{
		{policy: metav1.DeletePropagationOrphan},
		{policy: metav1.DeletePropagationForeground},
		{policy: metav1.DeletePropagationBackground},
	}
	for _, trial := range trials {
		trial.ns = namespace(ctx)
		trial.resources = createAllKinds(ctx, trial.ns)
	}
	return trials
}

// awaitInstalled waits for the Orbit, which needs the other resources, and then records the objects and the Secrets.
func (d *deletionTrial) awaitInstalled(ctx context.Context) {
	GinkgoHelper()
	orbit := d.resources[0]
	Eventually(func(g Gomega) {
		g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(orbit), orbit)).To(Succeed())
		g.Expect(orbit.GetReleaseStatus().Version).NotTo(BeEmpty(), "%v", orbit.GetReleaseStatus().Conditions)
	}).WithContext(ctx).WithTimeout(8 * time.Minute).WithPolling(time.Second).Should(Succeed())

	d.objectsBefore = releaseObjects(ctx, d.ns)
	d.secretsBefore = secretDigests(ctx, d.ns)
	Expect(d.objectsBefore).To(ContainElements(
		ContainSubstring("GatewayClass"),
		ContainSubstring("GitLabSecrets"),
		ContainSubstring("siphon"),
		ContainSubstring("orbit"),
	))
}

// deleteResources requests the deletions, and does not wait for them.
func (d *deletionTrial) deleteResources(ctx context.Context) {
	GinkgoHelper()
	for _, resource := range d.resources {
		Expect(cluster.Delete(ctx, resource, client.PropagationPolicy(d.policy))).To(Succeed())
	}
}

// awaitOnlyOperatorFinalizer waits until the garbage collector has removed its own finalizers.
func (d *deletionTrial) awaitOnlyOperatorFinalizer(ctx context.Context) {
	GinkgoHelper()
	for _, resource := range d.resources {
		Eventually(func() ([]string, error) {
			err := cluster.Get(ctx, client.ObjectKeyFromObject(resource), resource)
			return resource.GetFinalizers(), err
		}).WithContext(ctx).WithTimeout(3 * time.Minute).WithPolling(300 * time.Millisecond).Should(HaveLen(1))
	}
}

// awaitResourcesGone waits until the deletions are complete.
func (d *deletionTrial) awaitResourcesGone(ctx context.Context) {
	GinkgoHelper()
	for _, resource := range d.resources {
		awaitGone(ctx, resource)
	}
}

// valuesWithOneToken replace the chart's own GitLabSecrets, whose RSA keys take long to generate.
const valuesWithOneToken = `
prometheus: {install: false}
shared-secrets: {enabled: false}
gitlab:
  toolbox: {enabled: false}
  sidekiq: {enabled: false}
  gitaly: {persistence: {enabled: false}}
extraResources:
- apiVersion: apps.gitlab.com/v2alpha1
  kind: GitLabSecrets
  metadata: {name: instance}
  spec:
    secrets:
    - name: token
      generators: [{type: random, key: token, charset: alphanumeric, length: 32}]`

// createAllKinds creates a GitLabCore with a GatewayClass and a GitLabSecrets, a Siphon and an Orbit.
func createAllKinds(ctx context.Context, ns string) []plan.Object {
	GinkgoHelper()
	core, siphon, orbit := instance(ns), build.Siphon(), build.Orbit()
	build.WithClickHouse(core)
	core.Spec.Version.Version = "10.5.0"
	core.Spec.Chart.Values = build.Values(toJSON(valuesWithOneToken))
	core.Spec.Networking = &v2alpha1.Networking{
		EnvoyGatewayController: &v2alpha1.EnvoyGatewayController{ControllerName: "gateway.example.com/shared"},
	}
	siphon.Spec.GitLabRef.Name, orbit.Spec.GitLabRef.Name = core.Name, core.Name
	siphon.Spec.Tables = &v2alpha1.SiphonTables{Source: v2alpha1.TablesSourceImageVolume}

	resources := []plan.Object{orbit, siphon, core}
	for _, resource := range resources {
		resource.SetNamespace(ns)
		Expect(cluster.Create(ctx, resource)).To(Succeed())
	}
	return resources
}

// releaseObjects returns "KIND NAME UID" for the objects of a namespace's releases, cluster-scoped ones included.
func releaseObjects(ctx context.Context, ns string) []string {
	GinkgoHelper()
	sampledKinds := []string{
		"apps/v1/Deployment",
		"apps/v1/StatefulSet",
		"v1/Service",
		"gateway.networking.k8s.io/v1/GatewayClass",
		"apps.gitlab.com/v2alpha1/GitLabSecrets",
	}

	var objects []string
	for _, kind := range sampledKinds {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(listKind(kind))
		Expect(cluster.List(ctx, list, client.MatchingLabels{object.LabelReleaseNamespace: ns})).To(Succeed())
		for _, resource := range list.Items {
			objects = append(objects, fmt.Sprintf("%s %s %s", kind, resource.Name, resource.UID))
		}
	}
	return objects
}
