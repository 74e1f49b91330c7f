package upgrade_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestPreflightJobGetsASmallContainerForEachOtherNewImage(t *testing.T) {
	g := NewWithT(t)

	pod := typed[batchv1.Job](t, preflightWithNewImages(t)).Spec.Template.Spec

	g.Expect(pod.Containers).To(HaveLen(2), "the preflight itself pulls toolbox:new, and exporter:1 is unchanged")
	g.Expect(pod.ImagePullSecrets).To(ConsistOf(HaveField("Name", "mirror")))
	puller := pod.Containers[1]
	g.Expect(puller.Image).To(Equal("gitaly:new"))

	// Every limit is set, so that a LimitRange adds none.
	limits := puller.Resources.Limits
	g.Expect(limits.Cpu().String()).To(Equal("100m"), "CPU limit")
	g.Expect(limits.Memory().String()).To(Equal("32Mi"), "memory limit")
	g.Expect(limits.StorageEphemeral().String()).To(Equal("32Mi"), "storage limit")
}

func TestPreflightFailsOnlyIfANewImageCannotBePulled(t *testing.T) {
	job := preflightWithNewImages(t)
	puller := typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[1].Name
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	evicted := corev1.ContainerState{
		Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"},
	}

	tests := []struct {
		name  string
		state corev1.ContainerState
		want  readiness.State
	}{
		{
			name:  "pulled",
			state: exited(0, ""),
			want:  readiness.Complete,
		},
		{
			name:  "pulled, but lacks the program",
			state: exited(128, ""),
			want:  readiness.Complete,
		},
		{
			name:  "pulled, but refused",
			state: waiting("CreateContainerConfigError"),
			want:  readiness.Complete,
		},
		{
			name:  "being pulled",
			state: waiting("PodInitializing"),
			want:  readiness.Running,
		},
		{
			name:  "evicted before the pull",
			state: evicted,
			want:  readiness.Running,
		},
		{
			name:  "not in the registry",
			state: waiting("ImagePullBackOff"),
			want:  readiness.Failed,
		},
		{
			name:  "an invalid name",
			state: waiting("InvalidImageName"),
			want:  readiness.Failed,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			pod := podWith(map[string]corev1.ContainerState{"migrations": exited(0, ""), puller: tt.state})

			result := upgrade.ResultOf(job, []corev1.Pod{pod})

			if result.State != tt.want {
				t.Errorf("state = %v, want %v", result.State, tt.want)
			}
			namesImage := strings.Contains(strings.Join(result.Failures, ""), `"gitaly:new"`)
			if want := tt.want == readiness.Failed; namesImage != want {
				t.Errorf("failures = %q, want the image among them: %t", result.Failures, want)
			}
			if tt.want != readiness.Complete && result.Stop != nil {
				t.Errorf("the Job is stopped with %s, want it to keep pulling", result.Stop)
			}
		})
	}
}

// preflightWithNewImages returns the preflight of an upgrade that changes the toolbox and Gitaly images.
func preflightWithNewImages(t *testing.T) *unstructured.Unstructured {
	t.Helper()

	const gitaly = `
apiVersion: apps/v1
kind: StatefulSet
spec:
  template:
    spec:
      imagePullSecrets: [{name: mirror}]
      initContainers: [{name: a, image: "toolbox:new"}]
      containers: [{name: b, image: "gitaly:new"}, {name: c, image: "exporter:1"}]`
	const migrations = `
apiVersion: batch/v1
kind: Job
metadata: {labels: {app: migrations}}
spec: {template: {spec: {containers: [{name: migrations, image: "toolbox:new"}]}}}`
	running := []*unstructured.Unstructured{manifest(t, strings.ReplaceAll(gitaly, ":new", ":old"))}
	next := []*unstructured.Unstructured{manifest(t, gitaly), manifest(t, migrations)}

	job, err := upgrade.Preflight{Running: running}.Job(next)
	if err != nil {
		t.Fatalf("Job() error = %v", err)
	}

	return job
}
