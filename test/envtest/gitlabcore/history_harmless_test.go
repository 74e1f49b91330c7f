package gitlabcore_test

import (
	"context"
	"fmt"
	"slices"
	"strings"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file has the harmless actors of a history, such as autoscalers, and the check that they cause no false alarm.

const (
	webserviceName = "instance-webservice-default"
	sidekiqName    = "instance-sidekiq-all-in-1"
	cacheName      = "cache"
	// cacheServer keeps data in a claim that it does not own, as a bundled Redis does.
	cacheServer = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: cache}
spec:
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      containers: [{name: main, image: 'cache:1'}]
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: cache}
`
)

// harmlessActions must never take Ready away. An action that is listed twice is drawn twice as often.
var harmlessActions = []string{
	autoscaleWebservice, autoscaleWebservice, scaleSidekiqWithKEDA, scaleSidekiqWithKEDA,
	cleanUpJobs, injectSidecar, deleteUnusedClaim,
}

// scale sets the replicas as an autoscaler does. New pods take two rounds to start.
func (h *history) scale(ctx context.Context, deployment *appsv1.Deployment, replicas int32) {
	patch := mergePatch(fmt.Sprintf("spec: {replicas: %d}", replicas))
	body := client.WithSubResourceBody(&autoscalingv1.Scale{})
	err := h.client.SubResource("scale").Patch(ctx, deployment.DeepCopy(), patch, body, client.FieldOwner("autoscaler"))
	Expect(err).NotTo(HaveOccurred())

	h.roundsUntilAvailable[deployment.Name] = 2
}

// autoscale plays the chart's HorizontalPodAutoscaler, which leaves a Deployment without replicas alone.
func (h *history) autoscale(ctx context.Context) {
	var web appsv1.Deployment
	if h.get(ctx, webserviceName, &web) && *web.Spec.Replicas > 0 {
		h.scale(ctx, &web, *web.Spec.Replicas%3+1) // Cycles through 1, 2 and 3.
	}
}

// scaleWithKEDA stops a running Sidekiq, and starts an idle one.
func (h *history) scaleWithKEDA(ctx context.Context) {
	scaled := parseObject(fmt.Sprintf(`
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {namespace: %s, name: queues}
spec: {scaleTargetRef: {name: %s}}
`, h.namespace, sidekiqName))
	Expect(client.IgnoreAlreadyExists(h.client.Create(ctx, scaled))).To(Succeed())
	h.hasKEDA = true

	var sidekiq appsv1.Deployment
	if h.get(ctx, sidekiqName, &sidekiq) {
		var replicas int32
		if *sidekiq.Spec.Replicas == 0 {
			replicas = 1
		}
		h.scale(ctx, &sidekiq, replicas)
	}
}

// injectSidecar adds a container after those of the chart.
func (h *history) injectSidecar(ctx context.Context) {
	var web appsv1.Deployment
	isSidecar := func(c corev1.Container) bool { return c.Name == "mesh" }
	// With a pod that is still starting, the new template would not be rolled out at once.
	if h.roundsUntilAvailable[webserviceName] > 0 || !h.get(ctx, webserviceName, &web) {
		return
	}

	if pod := &web.Spec.Template.Spec; !slices.ContainsFunc(pod.Containers, isSidecar) {
		pod.Containers = append(pod.Containers, corev1.Container{Name: "mesh", Image: "mesh:1"})
		Expect(h.client.Update(ctx, &web, client.FieldOwner("injector"))).To(Succeed())
	}
}

// addServerWithClaim adds a server with a claim to the release. The next upgrade drops it.
func (h *history) addServerWithClaim(ctx context.Context) {
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: objectMeta(h.namespace, cacheName), Spec: h.claimSpec}
	claim.Spec.VolumeName = cacheName
	Expect(h.client.Create(ctx, claim)).To(Succeed())
	claim.Status.Phase = corev1.ClaimBound
	Expect(h.client.Status().Update(ctx, claim)).To(Succeed())

	next := h.declared
	next.cache = true
	h.declare(ctx, next)
	h.reconcileUntilIdle(ctx)
}

// deleteUnusedClaim deletes the claim of the cache, once its server is gone.
func (h *history) deleteUnusedClaim(ctx context.Context) {
	var claim corev1.PersistentVolumeClaim
	if h.get(ctx, cacheName, &claim) && !h.get(ctx, cacheName, &appsv1.Deployment{}) {
		h.remove(ctx, &claim)
		h.patch(ctx, &claim, "metadata: {finalizers: null}")
	}
}

// judgeFalseAlarms checks that harmless actors leave the instance Ready, and that no alert fires while it serves.
func (h *history) judgeFalseAlarms(ctx context.Context, ready metav1.Condition) {
	if h.undisturbed && ready.Status != metav1.ConditionTrue {
		h.recordViolation("a harmless actor took Ready: %s", ready.Reason)
	}

	if strings.Contains(ready.Message, "PersistentVolumeClaim "+cacheName) {
		h.recordViolation("a critical alert for an unused claim: %s", ready.Reason)
	}

	if h.alertFires(ctx) && h.serves(ctx) {
		h.recordViolation("a critical alert while everything serves: %s", ready.Reason)
	}
}

// alertFires is the condition of the alert GitLabUnavailable.
func (h *history) alertFires(ctx context.Context) bool {
	status := h.core(ctx).Status
	unavailable := apimeta.IsStatusConditionFalse(status.Conditions, "Available") && status.Phase != "Running"
	return unavailable && !status.Serving && !h.declared.suspended
}

// serves reports whether every workload that needs pods has some, and every Service and Ingress exists.
func (h *history) serves(ctx context.Context) bool {
	kinds := []string{"Deployment", "StatefulSet", "Service", "Ingress"}
	var cache appsv1.Deployment
	hasCache := h.get(ctx, cacheName, &cache)
	if (hasCache || h.declared.cache) && cache.Status.AvailableReplicas == 0 {
		return false
	}

	var present []string
	for _, obj := range h.objects(ctx) {
		present = append(present, obj.GetKind()+" "+obj.GetName())
		pods := h.pods[obj.GetName()]
		replicas, _, _ := unstructured.NestedInt64(obj.Object, "spec", "replicas")
		idle := obj.GetName() == sidekiqName && h.hasKEDA && replicas == 0
		lacksPods := pods.owner != obj.GetUID() || (pods.count == 0 && !idle)
		if obj.GetAPIVersion() == "apps/v1" && lacksPods {
			return false
		}
	}

	isNeededAndMissing := func(kindAndName string) bool {
		kind := strings.Fields(kindAndName)[0]
		return slices.Contains(kinds, kind) && !slices.Contains(present, kindAndName)
	}
	return !slices.ContainsFunc(h.installed, isNeededAndMissing)
}
