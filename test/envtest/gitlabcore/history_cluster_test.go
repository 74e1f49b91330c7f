package gitlabcore_test

import (
	"context"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const (
	gitalySet   = "instance-gitaly"
	gitalyClaim = "repo-data-instance-gitaly-0"
)

// historyCluster plays the controllers, the nodes and the disks of one namespace. It calls no code of the operator.
type historyCluster struct {
	client    client.WithWatch
	namespace string
	// pods has the running pods of each workload.
	pods map[string]runningPods
	// volumes has the content of each volume.
	volumes map[string]string
	// retained has the volumes that outlive their claim.
	retained map[string]bool
	// jobSuccesses counts the successful runs of each Job.
	jobSuccesses map[string]int
	// roundsUntilAvailable has the rounds until the added pods of a Deployment are available.
	roundsUntilAvailable map[string]int
	// failNextJob lets one Job fail.
	failNextJob bool
}

// runningPods are the available pods of one workload.
type runningPods struct {
	owner    types.UID
	template corev1.PodTemplateSpec
	count    int32
}

// list lists objects of the namespace.
func (c *historyCluster) list(ctx context.Context, list client.ObjectList) {
	GinkgoHelper()
	Expect(c.client.List(ctx, list, client.InNamespace(c.namespace))).To(Succeed())
}

// get reads an object of the namespace, and reports whether it exists.
func (c *historyCluster) get(ctx context.Context, name string, into client.Object) bool {
	GinkgoHelper()
	err := c.client.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, into)
	Expect(client.IgnoreNotFound(err)).To(Succeed())
	return err == nil
}

// patch patches an object, if it exists, as kubectl. A YAML list is a JSON patch, and a mapping a merge patch.
func (c *historyCluster) patch(ctx context.Context, obj client.Object, patch string) {
	GinkgoHelper()
	patchType := types.MergePatchType
	if strings.HasPrefix(patch, "[") {
		patchType = types.JSONPatchType
	}

	err := c.client.Patch(ctx, obj, client.RawPatch(patchType, toJSON(patch)), client.FieldOwner("kubectl"))
	Expect(client.IgnoreNotFound(err)).To(Succeed())
}

// remove deletes an object, if it exists.
func (c *historyCluster) remove(ctx context.Context, obj client.Object) {
	GinkgoHelper()
	err := c.client.Delete(ctx, obj, client.PropagationPolicy(metav1.DeletePropagationBackground))
	Expect(client.IgnoreNotFound(err)).To(Succeed())
}

// objects returns everything that the chart has put into the namespace, of the given kinds or of all.
func (c *historyCluster) objects(ctx context.Context, kinds ...string) []*unstructured.Unstructured {
	GinkgoHelper()
	if len(kinds) == 0 {
		kinds = []string{
			"apps/v1/Deployment", "apps/v1/StatefulSet", "batch/v1/Job",
			"v1/ConfigMap", "v1/Service", "v1/ServiceAccount",
			"autoscaling/v2/HorizontalPodAutoscaler", "policy/v1/PodDisruptionBudget", "networking.k8s.io/v1/Ingress",
		}
	}

	var objects []*unstructured.Unstructured
	for _, kind := range kinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(listKind(kind))
		c.list(ctx, list)
		for i := range list.Items {
			if list.Items[i].GetLabels()["release"] == "instance" {
				objects = append(objects, &list.Items[i])
			}
		}
	}
	return objects
}

// play takes everything one round further, and reports whether anything moved.
func (c *historyCluster) play(ctx context.Context) bool {
	jobsMoved := c.playJobs(ctx)
	deploymentsMoved := c.playDeployments(ctx)
	gitalyMoved := c.playGitaly(ctx)
	return jobsMoved || deploymentsMoved || gitalyMoved
}

// playJobs ends the running Jobs, and lets the deleted ones go.
func (c *historyCluster) playJobs(ctx context.Context) (moved bool) {
	var jobs batchv1.JobList
	c.list(ctx, &jobs)
	for _, job := range jobs.Items {
		switch {
		case job.DeletionTimestamp != nil:
			c.patch(ctx, &job, "metadata: {finalizers: null}")
		case len(job.Status.Conditions) > 0:
			continue
		case c.failNextJob:
			c.failNextJob = false
			Expect(world.EndJob(ctx, c.client, client.ObjectKeyFromObject(&job), batchv1.JobFailed)).To(Succeed())
		default:
			c.jobSuccesses[job.Name]++
			Expect(world.EndJob(ctx, c.client, client.ObjectKeyFromObject(&job), batchv1.JobComplete)).To(Succeed())
		}
		moved = true
	}
	return moved
}

// playDeployments rolls out each Deployment that has changed or still lacks pods.
func (c *historyCluster) playDeployments(ctx context.Context) (moved bool) {
	var deployments appsv1.DeploymentList
	c.list(ctx, &deployments)
	for _, deployment := range deployments.Items {
		isObserved := deployment.Status.ObservedGeneration == deployment.Generation
		if isObserved && deployment.Status.AvailableReplicas == deployment.Status.Replicas {
			delete(c.roundsUntilAvailable, deployment.Name)
			continue
		}
		c.rollOut(ctx, &deployment)
		moved = true
	}
	return moved
}

// rollOut takes the pods of a Deployment one round further, and writes its status.
func (c *historyCluster) rollOut(ctx context.Context, deployment *appsv1.Deployment) {
	before := c.pods[deployment.Name]

	// A paused Deployment scales the pods that it has, and gets no new ReplicaSet.
	pods := runningPods{owner: deployment.UID, template: deployment.Spec.Template, count: *deployment.Spec.Replicas}
	if deployment.Spec.Paused && before.owner == deployment.UID {
		pods.template = before.template
	} else if deployment.Spec.Paused {
		pods = runningPods{}
	}

	created := pods.count
	onlyScales := before.owner == deployment.UID && equality.Semantic.DeepEqual(before.template, pods.template)
	if onlyScales && c.roundsUntilAvailable[deployment.Name] > 0 {
		c.roundsUntilAvailable[deployment.Name]--
		pods.count = min(created, before.count)
	}

	c.pods[deployment.Name] = pods
	deployment.Status = appsv1.DeploymentStatus{
		ObservedGeneration: deployment.Generation,
		Replicas:           created,
		ReadyReplicas:      pods.count,
		AvailableReplicas:  pods.count,
	}

	if equality.Semantic.DeepEqual(pods.template, deployment.Spec.Template) {
		deployment.Status.UpdatedReplicas = created
		// Kubernetes keeps this condition while it only scales.
		deployment.Status.Conditions = []appsv1.DeploymentCondition{
			{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: "NewReplicaSetAvailable"},
		}
	}
	Expect(c.client.Status().Update(ctx, deployment)).To(Succeed())
}

// isAboutToStopGitaly reports whether the StatefulSet controller is about to delete Gitaly's pod.
func (c *historyCluster) isAboutToStopGitaly(ctx context.Context) bool {
	var set appsv1.StatefulSet
	if !c.get(ctx, gitalySet, &set) {
		return true
	}

	pods := c.pods[gitalySet]
	isOutdated := set.UID != pods.owner || !equality.Semantic.DeepEqual(set.Spec.Template, pods.template)
	return isOutdated || *set.Spec.Replicas == 0
}

// playGitaly keeps a deleted claim while its pod runs, and creates a missing one from the template.
func (c *historyCluster) playGitaly(ctx context.Context) (moved bool) {
	if c.isAboutToStopGitaly(ctx) {
		moved = c.stopGitaly(ctx)
	}

	var set appsv1.StatefulSet
	if !c.get(ctx, gitalySet, &set) {
		return moved
	}

	replicas := *set.Spec.Replicas
	if replicas > 0 && c.claim(ctx) == nil {
		c.createClaim(ctx, set.Spec.VolumeClaimTemplates[0].Spec, "")
		moved = true
	}

	c.pods[gitalySet] = runningPods{owner: set.UID, template: set.Spec.Template, count: replicas}
	if set.Status.ObservedGeneration == set.Generation {
		return moved
	}
	Expect(world.RollOut(ctx, c.client, c.namespace, gitalySet)).To(Succeed())
	return true
}

// stopGitaly deletes Gitaly's pod, and reports whether a deleted claim went with it.
func (c *historyCluster) stopGitaly(ctx context.Context) bool {
	delete(c.pods, gitalySet)
	claim := c.claim(ctx)
	if claim == nil || claim.DeletionTimestamp == nil {
		return false
	}

	if !c.retained[claim.Spec.VolumeName] {
		delete(c.volumes, claim.Spec.VolumeName)
	}

	c.patch(ctx, claim, "metadata: {finalizers: null}")
	return true
}

// claim returns Gitaly's claim, or nil.
func (c *historyCluster) claim(ctx context.Context) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{}
	if !c.get(ctx, gitalyClaim, claim) {
		return nil
	}
	return claim
}

// createClaim binds a new claim. Unless it names a volume, it gets a new one with the given content.
func (c *historyCluster) createClaim(ctx context.Context, claimSpec corev1.PersistentVolumeClaimSpec, content string) {
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: objectMeta(c.namespace, gitalyClaim), Spec: claimSpec}
	Expect(c.client.Create(ctx, claim)).To(Succeed())
	if claimSpec.VolumeName == "" {
		volume := "pvc-" + string(claim.UID)
		c.volumes[volume] = content
		c.patch(ctx, claim, fmt.Sprintf(`
metadata: {annotations: {pv.kubernetes.io/bound-by-controller: "yes"}}
spec: {volumeName: %s}
`, volume))
	}

	claim.Status.Phase = corev1.ClaimBound
	Expect(c.client.Status().Update(ctx, claim)).To(Succeed())
}
