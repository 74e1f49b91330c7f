package gitlabcore_test

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// batchedMigrationsJob is in the name of the Job that waits for batched background migrations.
const batchedMigrationsJob = "-bbm"

// simulatedCluster does for one namespace what the controllers and the pods of a cluster would. It calls no code of
// the operator.
type simulatedCluster struct {
	namespace string
	// files is a folder with the keys that the running pods have copied.
	files string
	// stallJobsMatching is a part of the names of the Jobs that do not end.
	stallJobsMatching string
	// stallWorkloadsMatching is a part of the names of the workloads that do not roll out.
	stallWorkloadsMatching string
	// hookRounds is how many further reconciles see the shared-secrets hook at work.
	hookRounds int

	// jobRounds counts the rounds for which each Job has run.
	jobRounds map[types.UID]int
	// templates has the pod template that the pod of each Deployment was started with.
	templates   map[string]string
	hooksRun    int
	podsStarted int
	// lastStart is when the last pod started.
	lastStart time.Time
}

// play takes everything one round further, and reports whether anything moved.
func (c *simulatedCluster) play(ctx context.Context) bool {
	GinkgoHelper()
	collected := c.collectGarbage(ctx)
	jobs := c.playJobs(ctx)
	workloads := c.playWorkloads(ctx)
	return collected || jobs || workloads
}

// list returns the objects of a kind such as "batch/v1/Job".
func (c *simulatedCluster) list(ctx context.Context, kind string) []unstructured.Unstructured {
	GinkgoHelper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(listKind(kind))
	Expect(w.Live.List(ctx, list, client.InNamespace(c.namespace))).To(Succeed())
	return list.Items
}

// collectGarbage finishes the deletions that wait for the garbage collector.
func (c *simulatedCluster) collectGarbage(ctx context.Context) (moved bool) {
	GinkgoHelper()
	for _, kind := range []string{"batch/v1/Job", "apps/v1/StatefulSet", "apps.gitlab.com/v2alpha1/GitLabCore"} {
		for _, obj := range c.list(ctx, kind) {
			finalizers := slices.DeleteFunc(obj.GetFinalizers(), func(f string) bool {
				return f == metav1.FinalizerOrphanDependents || f == metav1.FinalizerDeleteDependents
			})
			if len(finalizers) == len(obj.GetFinalizers()) {
				continue
			}
			c.deleteDependents(ctx, &obj)
			patch := client.MergeFrom(obj.DeepCopy())
			obj.SetFinalizers(finalizers)
			Expect(client.IgnoreNotFound(w.Live.Patch(ctx, &obj, patch))).To(Succeed())
			moved = true
		}
	}
	return moved
}

// deleteDependents deletes the objects that a GitLabCore controls.
func (c *simulatedCluster) deleteDependents(ctx context.Context, owner *unstructured.Unstructured) {
	GinkgoHelper()
	kinds, _, _ := unstructured.NestedStringSlice(owner.Object, "status", "renderedKinds")
	if len(kinds) == 0 {
		return
	}

	for _, kind := range append(kinds, "v1/Secret") {
		for _, obj := range c.list(ctx, kind) {
			if metav1.IsControlledBy(&obj, owner) {
				mustDelete(ctx, &obj, client.PropagationPolicy(metav1.DeletePropagationBackground))
			}
		}
	}
}

// playJobs ends the running Jobs. The shared-secrets hook may take several rounds, and any other Job one.
func (c *simulatedCluster) playJobs(ctx context.Context) (moved bool) {
	GinkgoHelper()
	var jobs batchv1.JobList
	Expect(w.Live.List(ctx, &jobs, client.InNamespace(c.namespace))).To(Succeed())
	for _, job := range jobs.Items {
		isStalled := c.stallJobsMatching != "" && strings.Contains(job.Name, c.stallJobsMatching)
		if isStalled || len(job.Status.Conditions) > 0 || job.DeletionTimestamp != nil {
			continue
		}

		moved = true
		c.jobRounds[job.UID]++
		result := batchv1.JobComplete
		if strings.HasSuffix(job.Name, "-selfsign") {
			c.runSelfSignHook(ctx, job.Spec.Template.Labels["release"])
		} else if strings.Contains(job.Name, "-shared-secrets") {
			if c.jobRounds[job.UID] <= c.hookRounds {
				continue
			}
			result = c.runHook(ctx, job.Spec.Template.Labels["release"])
		}
		Expect(world.EndJob(ctx, w.Live, client.ObjectKeyFromObject(&job), result)).To(Succeed())
	}
	return moved
}

// playWorkloads rolls out the changed workloads. Only webservice and GitLab Shell get a pod.
func (c *simulatedCluster) playWorkloads(ctx context.Context) (moved bool) {
	GinkgoHelper()
	var outdated []string
	for _, obj := range slices.Concat(c.list(ctx, "apps/v1/Deployment"), c.list(ctx, "apps/v1/StatefulSet")) {
		seen, _, _ := unstructured.NestedInt64(obj.Object, "status", "observedGeneration")
		isStalled := c.stallWorkloadsMatching != "" && strings.Contains(obj.GetName(), c.stallWorkloadsMatching)
		if isStalled || seen == obj.GetGeneration() {
			continue
		}

		outdated = append(outdated, obj.GetName())
		if app := obj.GetLabels()["app"]; app == "webservice" || app == "gitlab-shell" {
			c.startPod(ctx, obj.GetName())
		}
	}

	if len(outdated) > 0 {
		err := world.RollOut(ctx, w.Live, c.namespace, outdated...)
		Expect(client.IgnoreNotFound(ignoreConflict(err))).To(Succeed())
	}
	return len(outdated) > 0
}

// ignoreConflict is for a write beside a command that runs. The next round repeats it.
func ignoreConflict(err error) error {
	if apierrors.IsConflict(err) {
		return nil
	}
	return err
}

// startPod replaces the pod of a Deployment whose template has changed. The pod copies its keys, as GitLab's init
// containers do.
func (c *simulatedCluster) startPod(ctx context.Context, name string) {
	GinkgoHelper()
	deployment := &appsv1.Deployment{}
	Expect(w.Live.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, deployment)).To(Succeed())
	template := string(deployment.UID) + deployment.Spec.Template.String()
	if deployment.Spec.Paused || c.templates[name] == template {
		return
	}

	c.templates[name], c.lastStart = template, time.Now()
	c.podsStarted++
	for _, secret := range mountedSecrets(deployment) {
		for key, value := range c.secret(ctx, secret) {
			if key == "secrets.yml" || strings.HasSuffix(secret, "host-keys") {
				Expect(os.WriteFile(filepath.Join(c.files, key), value, 0o600)).To(Succeed())
			}
		}
	}

	pod := &corev1.Pod{
		Namespace: c.namespace, Name: name, Labels: deployment.Spec.Template.Labels,
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "main"}}},
	}
	Expect(client.IgnoreNotFound(w.Live.Delete(ctx, pod))).To(Succeed())
	mustCreate(ctx, pod)

	running := &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(c.lastStart)}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: "main", State: corev1.ContainerState{Running: running}},
	}
	mustUpdateStatus(ctx, pod)
}

// mountedSecrets returns the Secrets in the volumes of a Deployment.
func mountedSecrets(deployment *appsv1.Deployment) []string {
	var names []string
	for _, volume := range deployment.Spec.Template.Spec.Volumes {
		if volume.Secret != nil {
			names = append(names, volume.Secret.SecretName)
		}
		for _, source := range cmp.Or(volume.Projected, &corev1.ProjectedVolumeSource{}).Sources {
			if source.Secret != nil {
				names = append(names, source.Secret.Name)
			}
		}
	}
	return names
}

// railsKeysInPod returns the Rails keys that the pod of webservice has.
func (c *simulatedCluster) railsKeysInPod() string {
	GinkgoHelper()
	return testfile.Text(GinkgoTB(), filepath.Join(c.files, "secrets.yml"))
}
