package gitlabcore_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The test API server runs no pods. The helpers in this file read workloads, and stand in for their controllers.

// finishJobsAndRollouts lets every running Job succeed, and every workload roll out.
func (i *instance) finishJobsAndRollouts(ctx context.Context) {
	GinkgoHelper()
	i.completeJobs(ctx)
	i.finishRollouts(ctx)
}

// reconcileAndStartPods reconciles once, and then runs the Jobs and workloads that were applied.
func (i *instance) reconcileAndStartPods(ctx context.Context) {
	GinkgoHelper()
	i.reconcile(ctx)
	i.startPods(ctx)
}

// webserviceEnv returns the variables of webservice's main container.
func (i *instance) webserviceEnv(ctx context.Context) []corev1.EnvVar {
	GinkgoHelper()
	return i.webservice(ctx).Spec.Template.Spec.Containers[0].Env
}

// webserviceImage returns the image of webservice's main container.
func (i *instance) webserviceImage(ctx context.Context) string {
	GinkgoHelper()
	return i.webservice(ctx).Spec.Template.Spec.Containers[0].Image
}

// webservice returns the Deployment of webservice.
func (i *instance) webservice(ctx context.Context) *appsv1.Deployment {
	GinkgoHelper()
	deployment := &appsv1.Deployment{}
	i.mustGet(ctx, deployment, webservice)
	return deployment
}

// workloads returns the Deployments and StatefulSets of the namespace.
func (i *instance) workloads(ctx context.Context) []client.Object {
	GinkgoHelper()
	var deployments appsv1.DeploymentList
	var sets appsv1.StatefulSetList
	i.mustList(ctx, &deployments)
	i.mustList(ctx, &sets)
	var workloads []client.Object
	for _, deployment := range deployments.Items {
		workloads = append(workloads, &deployment)
	}

	for _, set := range sets.Items {
		workloads = append(workloads, &set)
	}
	return workloads
}

// makePodsUnavailable leaves the workloads of a component without an available pod.
func (i *instance) makePodsUnavailable(ctx context.Context, app string) {
	GinkgoHelper()
	noPods := mergePatch("status: {readyReplicas: 0, availableReplicas: 0}")
	for _, obj := range i.workloads(ctx) {
		if obj.GetLabels()["app"] == app {
			Expect(w.Live.Status().Patch(ctx, obj, noPods)).To(Succeed())
		}
	}
}

// workloadStates returns a snapshot that changes when a workload is created, changed or deleted.
func (i *instance) workloadStates(ctx context.Context) (states []string) {
	GinkgoHelper()
	for _, kind := range []string{"DeploymentList", "StatefulSetList"} {
		list := &metav1.PartialObjectMetadataList{APIVersion: "apps/v1", Kind: kind}
		i.mustList(ctx, list)
		for _, obj := range list.Items {
			states = append(states, fmt.Sprint(obj.Name, obj.UID, obj.Generation, obj.DeletionTimestamp))
		}
	}
	return states
}

// versionsAndGenerations returns a snapshot of the recorded versions and of the generation of each workload.
func (i *instance) versionsAndGenerations(ctx context.Context) []string {
	GinkgoHelper()
	record := &corev1.ConfigMap{}
	i.mustGet(ctx, record, versionRecord)
	snapshot := []string{i.read(ctx).Status.RanVersion(), fmt.Sprint(record.Data)}
	for _, kind := range []string{"apps/v1/Deployment", "apps/v1/StatefulSet"} {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(listKind(kind))
		i.mustList(ctx, list)
		for _, obj := range list.Items {
			snapshot = append(snapshot, fmt.Sprint(obj.Name, obj.Generation))
		}
	}
	return snapshot
}

// startWebservicePod replaces the pods of the namespace with one of webservice.
func (i *instance) startWebservicePod(ctx context.Context, started time.Time) {
	GinkgoHelper()
	Expect(w.Live.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(i.namespace))).To(Succeed())
	template := i.webservice(ctx).Spec.Template
	pod := i.newPod("web-", template)
	mustCreate(ctx, pod)
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name:  pod.Spec.Containers[0].Name,
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(started)}},
	}}
	mustUpdateStatus(ctx, pod)
}

// finishRollouts gives every workload all its pods, up to date and available.
func (i *instance) finishRollouts(ctx context.Context) {
	GinkgoHelper()
	i.rolledOut(ctx)
}

// startPods finishes the Jobs and rollouts, and also lets deleted Jobs go.
func (i *instance) startPods(ctx context.Context) {
	GinkgoHelper()
	i.started(ctx)
}

// createHourOldWebservicePod gives webservice a pod that is older than any change of a Secret in the spec.
func (i *instance) createHourOldWebservicePod(ctx context.Context) {
	GinkgoHelper()
	i.startWebservicePod(ctx, i.now.Add(-time.Hour))
}
