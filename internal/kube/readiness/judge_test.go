package readiness_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// exitCodes has the exit code of each container, by name.
type exitCodes map[string]int32

// stillRunning stands for the exit code of a container that has not ended.
const stillRunning = -1

// Kubernetes waits for all containers, so a sidecar could keep a Job running forever, or fail it.
func TestJudgeJobGoesByTheMainContainer(t *testing.T) {
	withProxy := []string{"proxy", "migrations"}
	evicted := podCreatedAt(1, exitCodes{"proxy": stillRunning, "migrations": 143})
	evicted.Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}}

	tests := []struct {
		name          string
		job           testJob
		pods          []corev1.Pod
		wantState     readiness.State
		wantStopPatch bool
		wantEvicted   bool
	}{
		{
			name:          "complete if the proxy outlives the main container",
			job:           testJob{restartPolicy: "Never", containers: withProxy},
			pods:          []corev1.Pod{podCreatedAt(1, exitCodes{"proxy": stillRunning, "migrations": 0})},
			wantState:     readiness.Complete,
			wantStopPatch: true,
		},
		{
			name:          "complete if only the proxy failed",
			job:           testJob{restartPolicy: "Never", condition: "Failed", containers: withProxy},
			pods:          []corev1.Pod{podCreatedAt(1, exitCodes{"proxy": 1, "migrations": 0})},
			wantState:     readiness.Complete,
			wantStopPatch: true,
		},
		{
			name:      "complete without a patch if all containers succeeded",
			job:       testJob{restartPolicy: "Never", containers: withProxy},
			pods:      []corev1.Pod{podCreatedAt(1, exitCodes{"proxy": 0, "migrations": 0})},
			wantState: readiness.Complete,
		},
		{
			name:      "running if only the proxy ended",
			job:       testJob{restartPolicy: "Never", containers: withProxy},
			pods:      []corev1.Pod{podCreatedAt(1, exitCodes{"proxy": 0, "migrations": stillRunning})},
			wantState: readiness.Running,
		},
		{
			name:      "failed if the main container failed while the proxy runs",
			job:       testJob{restartPolicy: "Never", containers: withProxy},
			pods:      []corev1.Pod{podCreatedAt(1, exitCodes{"proxy": stillRunning, "migrations": 1})},
			wantState: readiness.Failed,
		},
		{
			name:      "running if the kubelet will restart the main container",
			job:       testJob{restartPolicy: "OnFailure", containers: withProxy},
			pods:      []corev1.Pod{podCreatedAt(1, exitCodes{"proxy": stillRunning, "migrations": 1})},
			wantState: readiness.Running,
		},
		{
			name:      "running if the Job will replace the pod",
			job:       testJob{restartPolicy: "Never", containers: withProxy},
			pods:      []corev1.Pod{podCreatedAt(1, exitCodes{"proxy": 0, "migrations": 1})},
			wantState: readiness.Running,
		},
		{
			name:          "complete if only an injected sidecar runs",
			job:           testJob{restartPolicy: "Never", containers: []string{"secrets"}},
			pods:          []corev1.Pod{podCreatedAt(1, exitCodes{"mesh": stillRunning, "secrets": 0})},
			wantState:     readiness.Complete,
			wantStopPatch: true,
		},
		{
			name:      "running until both of two main containers end",
			job:       testJob{restartPolicy: "Never", containers: []string{"a", "b"}},
			pods:      []corev1.Pod{podCreatedAt(1, exitCodes{"a": 0, "b": stillRunning})},
			wantState: readiness.Running,
		},
		{
			name:        "running after an eviction",
			job:         testJob{restartPolicy: "Never", containers: withProxy},
			pods:        []corev1.Pod{evicted},
			wantEvicted: true,
			wantState:   readiness.Running,
		},
		{
			name:        "failed if an eviction ended the Job",
			job:         testJob{restartPolicy: "Never", condition: "Failed", containers: withProxy},
			pods:        []corev1.Pod{evicted},
			wantState:   readiness.Failed,
			wantEvicted: true,
		},
		{
			name:      "no longer evicted once the pod is replaced",
			job:       testJob{restartPolicy: "Never", containers: withProxy},
			pods:      []corev1.Pod{evicted, podCreatedAt(2, exitCodes{"migrations": stillRunning})},
			wantState: readiness.Running,
		},
		{
			name:      "complete after the pods are gone",
			job:       testJob{restartPolicy: "Never", condition: "Complete", containers: withProxy},
			wantState: readiness.Complete,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := readiness.JudgeJob(tt.job.object(), tt.pods)

			if result.State != tt.wantState {
				t.Errorf("State = %v (%s), want %v", result.State, result.Message, tt.wantState)
			}
			if got := result.Stop != nil; got != tt.wantStopPatch {
				t.Errorf("has a stop patch = %v, want %v", got, tt.wantStopPatch)
			}
			if result.Evicted != tt.wantEvicted {
				t.Errorf("Evicted = %v, want %v", result.Evicted, tt.wantEvicted)
			}
			if got := strings.Contains(result.Message, "evicted"); got != tt.wantEvicted {
				t.Errorf("message %q mentions an eviction = %t, want %t", result.Message, got, tt.wantEvicted)
			}
		})
	}
}

func TestRandomJobIsCompleteExactlyIfAMainContainerSucceeded(t *testing.T) {
	for seed := range uint64(1000) {
		random := rand.New(rand.NewPCG(seed, 0))
		job := testJob{
			restartPolicy: []string{"Never", "OnFailure"}[random.IntN(2)],
			condition:     []string{"", "Failed"}[random.IntN(2)],
			containers:    []string{"proxy", "migrations"},
		}.object()
		pods, succeeded := randomJobPods(random)

		result := readiness.JudgeJob(job, pods)

		if complete := result.State == readiness.Complete; complete != succeeded {
			t.Fatalf("seed %d: complete = %t, want %t; result: %+v", seed, complete, succeeded, result)
		}
		if result.Stop == nil {
			continue
		}
		if !succeeded {
			t.Fatalf("seed %d: stop patch = %s, want none before the main container succeeds", seed, result.Stop)
		}

		// The patch must keep the Job complete after its pods are gone.
		if err := json.Unmarshal(result.Stop, &job.Object); err != nil {
			t.Fatalf("applying the stop patch: %v", err)
		}
		patched := readiness.JudgeJob(job, nil)
		if patched.State != readiness.Complete {
			t.Fatalf("seed %d: result after the patch = %+v, want it complete", seed, patched)
		}
		if patched.Stop != nil {
			t.Fatalf("seed %d: second stop patch = %s, want none", seed, patched.Stop)
		}
	}
}

// randomJobPods returns up to three pods with sidecars, and whether the main container of any has succeeded.
func randomJobPods(random *rand.Rand) (pods []corev1.Pod, succeeded bool) {
	exit := func() int32 { return []int32{stillRunning, 0, 1, 137}[random.IntN(4)] }
	for range random.IntN(4) {
		mainExit := exit()
		minute := random.Int64N(9)
		pods = append(pods, podCreatedAt(minute, exitCodes{"migrations": mainExit, "proxy": exit(), "mesh": exit()}))
		succeeded = succeeded || mainExit == 0
	}

	return pods, succeeded
}

// testJob describes a Job.
type testJob struct {
	restartPolicy string
	condition     string // The type of the condition that is true, if any.
	containers    []string
}

func (j testJob) object() *unstructured.Unstructured {
	var containers []any
	for _, name := range j.containers {
		containers = append(containers, map[string]any{"name": name})
	}
	podSpec := map[string]any{"restartPolicy": j.restartPolicy, "containers": containers}

	return &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": "j"},
		"spec":     map[string]any{"template": map[string]any{"spec": podSpec}},
		"status":   map[string]any{"conditions": []any{map[string]any{"type": j.condition, "status": "True"}}},
	}}
}

// podCreatedAt returns a pod that was created in the given minute.
func podCreatedAt(minute int64, exits exitCodes) corev1.Pod {
	pod := corev1.Pod{
		Name:              fmt.Sprint("p", minute),
		CreationTimestamp: metav1.NewTime(time.Unix(60*minute, 0)),
	}
	for name, code := range exits {
		state := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code}}
		if code == stillRunning {
			state = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		}
		status := corev1.ContainerStatus{Name: name, State: state}
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, status)
	}
	return pod
}
