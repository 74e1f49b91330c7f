package gitlabcore

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// selectAtRest chooses the rendered objects to apply outside an upgrade. For that it reads the live migrations Jobs.
func TestSelectAtRestReturnsTheErrorOfListingJobs(t *testing.T) {
	cluster, inst := newSidecarCluster(t)
	cluster.listErr = errors.New("connection reset")
	reconciler := &Reconciler{Engine: &release.Engine{Client: cluster}}

	_, _, err := reconciler.observer().selectAtRest(t.Context(), inst, []*unstructured.Unstructured{cluster.job})
	if !errors.Is(err, cluster.listErr) {
		t.Errorf("selectAtRest() error = %v, want %v", err, cluster.listErr)
	}
}

func TestSelectAtRestLeavesPatchingToItsCaller(t *testing.T) {
	cluster, inst := newSidecarCluster(t)
	reconciler := &Reconciler{Engine: &release.Engine{Client: cluster}}

	_, patches, err := reconciler.observer().selectAtRest(t.Context(), inst, []*unstructured.Unstructured{cluster.job})
	if err != nil {
		t.Fatalf("selectAtRest() error = %v", err)
	}
	if cluster.patches != 0 {
		t.Fatalf("selectAtRest() sent %d patches, want none", cluster.patches)
	}

	reconciler.Engine.PatchJobs(t.Context(), patches)
	if cluster.patches != 1 {
		t.Errorf("PatchJobs() sent %d patches, want one that stops the sidecar", cluster.patches)
	}
}

// sidecarCluster has a migrations Job whose main container has succeeded while its sidecar keeps running.
type sidecarCluster struct {
	client.Client
	job     *unstructured.Unstructured
	listErr error
	patches int
}

// newSidecarCluster returns the cluster, and the running instance that owns its Job.
func newSidecarCluster(t *testing.T) (*sidecarCluster, instance) {
	t.Helper()
	core := &v2alpha1.GitLabCore{Namespace: "gitlab", Name: "gitlab"}
	core.Status.Version = "10.4.1"
	inst := instanceOf(core)

	job := &unstructured.Unstructured{}
	err := job.UnmarshalJSON([]byte(`{
		"apiVersion": "batch/v1", "kind": "Job",
		"metadata": {"namespace": "gitlab", "name": "gitlab-migrations", "uid": "1", "labels": {"app": "migrations"}},
		"spec": {"selector": {}, "template": {"spec": {"containers": [{"name": "migrations"}]}}}
	}`))
	if err != nil {
		t.Fatal(err)
	}
	object.StampRelease(job, inst.Owner.Release)

	return &sidecarCluster{job: job}, inst
}

func (c *sidecarCluster) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	switch list := list.(type) {
	case *unstructured.UnstructuredList:
		list.Items = []unstructured.Unstructured{*c.job}
	case *corev1.PodList:
		var pod corev1.Pod
		pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(c.job, c.job.GroupVersionKind())}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: "migrations", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}},
			{Name: "proxy", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
		}
		list.Items = []corev1.Pod{pod}
	}
	return c.listErr
}

func (c *sidecarCluster) Patch(context.Context, client.Object, client.Patch, ...client.PatchOption) error {
	c.patches++
	return nil
}
