//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/manual"
)

var _ = Describe("The chart, installed by Helm 4", func() {
	It("recovers from a failed uninstall, and is uninstalled beside an evicted pod", func(ctx context.Context) {
		helm := helm4OnPath(ctx)
		ns := namespace(ctx)
		checkout := newClone(ctx, startNode(ctx), helm)

		By("installing the operator and a GitLabCore")
		// The CRDs of this cluster belong to kubectl, which other specs apply them with.
		checkout.install(ctx, "--values small.yaml --set gitlab.definitions=false --set harbor.definitions=false")
		Expect(createCore(ctx, instance(ns))).To(Succeed())
		awaitFinalizer(ctx, ns)

		checkout.recoverFromFailedUninstall(ctx, ns)

		By("uninstalling while an evicted pod of the manager remains")
		addEvictedManager(ctx)
		checkout.uninstall(ctx)
		Expect(finalizers(ctx, ns)).To(BeEmpty())
	}, NodeTimeout(15*time.Minute))
})

// keepFinalizers is a policy that refuses to take the finalizer off the GitLabCores of one namespace.
// It fails an uninstall at once, without the minute of waiting.
const keepFinalizers = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: keep-finalizers}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [apps.gitlab.com], apiVersions: ["*"], operations: [UPDATE], resources: [gitlabcores]}]
  validations:
  - expression: "has(object.metadata.finalizers) && size(object.metadata.finalizers) > 0"
    message: the finalizer stays
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: keep-finalizers}
spec:
  policyName: keep-finalizers
  validationActions: [Deny]
  matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %s}}}
`

// recoverFromFailedUninstall makes an uninstall fail, and follows the manual to keep the operator.
func (c clone) recoverFromFailedUninstall(ctx context.Context, ns string) {
	GinkgoHelper()
	removeFinalizer := func(options ...client.PatchOption) error {
		return cluster.Patch(ctx, instance(ns), mergePatch(`{"metadata":{"finalizers":null}}`), options...)
	}

	By("forbidding the removal of the finalizer")
	c.write("policy.yaml", fmt.Sprintf(keepFinalizers, ns))
	c.run(ctx, "kubectl apply -f policy.yaml")
	DeferCleanup(func(ctx context.Context) { c.run(ctx, "kubectl delete --ignore-not-found -f policy.yaml") })
	eventually(ctx, func() error { return removeFinalizer(client.DryRunAll) }).
		Should(MatchError(ContainSubstring("the finalizer stays")))

	By("failing in the uninstall hook")
	out, err := c.try(ctx, manual.Command(GinkgoTB(), installPage, "helm uninstall"))
	Expect(err).To(HaveOccurred())
	Expect(out).To(ContainSubstring("portcullis-uninstall"))
	c.run(ctx, "kubectl delete -f policy.yaml")

	By("reconciling again without any help")
	eventually(ctx, func() error { return removeFinalizer() }).Should(Succeed())
	awaitFinalizer(ctx, ns)

	By("rolling back, and changing the field that the uninstall wrote")
	c.run(ctx, manual.Command(GinkgoTB(), installPage, "helm rollback"))
	c.run(ctx, "helm upgrade portcullis charts/portcullis --namespace portcullis-system --wait "+
		"--reset-then-reuse-values --set manager.replicas=2")
	deployment := &appsv1.Deployment{}
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: home, Name: "portcullis-manager"}, deployment)).To(Succeed())
	Expect(deployment.Spec.Replicas).To(HaveValue(BeEquivalentTo(2)))
}

// addEvictedManager creates what a kubelet leaves of an evicted manager: a Failed pod with its Deployment's labels.
func addEvictedManager(ctx context.Context) {
	GinkgoHelper()
	pod := &corev1.Pod{
		Namespace: home,
		Name:      "portcullis-manager-evicted",
		Labels:    map[string]string{"app.kubernetes.io/name": "portcullis"},
		// No scheduler takes it, so no simulated node changes its status.
		Spec: corev1.PodSpec{
			SchedulerName:      "none",
			ServiceAccountName: "portcullis-manager",
			Containers:         []corev1.Container{{Name: "manager", Image: "evicted"}},
		},
	}
	Expect(cluster.Create(ctx, pod)).To(Succeed())
	DeferCleanup(func(ctx context.Context) error { return client.IgnoreNotFound(cluster.Delete(ctx, pod)) })

	evict := mergePatch(`{"status":{"phase":"Failed","reason":"Evicted"}}`)
	Expect(cluster.Status().Patch(ctx, pod, evict)).To(Succeed())
}

// finalizers returns the finalizers of the GitLabCore in a namespace.
func finalizers(ctx context.Context, ns string) ([]string, error) {
	core := instance(ns)
	err := cluster.Get(ctx, client.ObjectKeyFromObject(core), core)
	return core.Finalizers, err
}

// awaitFinalizer waits until the operator has put its finalizer on the GitLabCore.
func awaitFinalizer(ctx context.Context, ns string) {
	GinkgoHelper()
	eventually(ctx, func() ([]string, error) { return finalizers(ctx, ns) }).
		Should(ContainElement(v2alpha1.FinalizerGitLabCore))
}

// helm4OnPath returns the helm on the PATH, and skips the spec unless that is Helm 4.
func helm4OnPath(ctx context.Context) string {
	helm, err := exec.LookPath("helm")
	if err != nil {
		Skip("the PATH has no helm")
	}
	version, err := exec.CommandContext(ctx, helm, "version", "--short").Output()
	if err != nil || !strings.HasPrefix(string(version), "v4.") {
		Skip("the helm on the PATH is not Helm 4")
	}
	return helm
}
