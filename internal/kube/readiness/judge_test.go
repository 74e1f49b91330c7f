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

// runs stands for the exit code of a container that has not ended.
const runs = -1

func jobWith(policy, condition string, containers ...string) *unstructured.Unstructured {
	var written []any
	for _, name := range containers {
		written = append(written, map[string]any{"name": name})
	}
	return &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": "j"},
		"spec":     map[string]any{"template": map[string]any{"spec": map[string]any{"restartPolicy": policy, "containers": written}}},
		"status":   map[string]any{"conditions": []any{map[string]any{"type": condition, "status": "True"}}},
	}}
}

func podWith(minute int64, exits map[string]int32) corev1.Pod {
	pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("p", minute), CreationTimestamp: metav1.NewTime(time.Unix(60*minute, 0))}}
	for name, code := range exits {
		state := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code}}
		if code == runs {
			state = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		}
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{Name: name, State: state})
	}
	return pod
}

func TestJudgeJob(t *testing.T) {
	type exits = map[string]int32
	proxied := func(policy, condition string) *unstructured.Unstructured {
		return jobWith(policy, condition, "proxy", "migrations")
	}
	evicted := podWith(1, exits{"proxy": runs, "migrations": 143})
	evicted.Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}}
	for name, tc := range map[string]struct {
		job           *unstructured.Unstructured
		pods          []corev1.Pod
		want          readiness.State
		stop, evicted bool
	}{
		"a proxy outlives it":        {job: proxied("Never", ""), pods: []corev1.Pod{podWith(1, exits{"proxy": runs, "migrations": 0})}, want: readiness.Complete, stop: true},
		"a proxy fails the Job":      {job: proxied("Never", "Failed"), pods: []corev1.Pod{podWith(1, exits{"proxy": 1, "migrations": 0})}, want: readiness.Complete, stop: true},
		"all ended well":             {job: proxied("Never", ""), pods: []corev1.Pod{podWith(1, exits{"proxy": 0, "migrations": 0})}, want: readiness.Complete},
		"only the proxy ended":       {job: proxied("Never", ""), pods: []corev1.Pod{podWith(1, exits{"proxy": 0, "migrations": runs})}},
		"a proxy hides a failure":    {job: proxied("Never", ""), pods: []corev1.Pod{podWith(1, exits{"proxy": runs, "migrations": 1})}, want: readiness.Failed},
		"the kubelet restarts it":    {job: proxied("OnFailure", ""), pods: []corev1.Pod{podWith(1, exits{"proxy": runs, "migrations": 1})}},
		"the Job replaces the pod":   {job: proxied("Never", ""), pods: []corev1.Pod{podWith(1, exits{"proxy": 0, "migrations": 1})}},
		"an injected mesh":           {job: jobWith("Never", "", "secrets"), pods: []corev1.Pod{podWith(1, exits{"mesh": runs, "secrets": 0})}, want: readiness.Complete, stop: true},
		"two containers that work":   {job: jobWith("Never", "", "a", "b"), pods: []corev1.Pod{podWith(1, exits{"a": 0, "b": runs})}},
		"evicted":                    {job: proxied("Never", ""), pods: []corev1.Pod{evicted}, evicted: true},
		"evicted, and the Job ended": {job: proxied("Never", "Failed"), pods: []corev1.Pod{evicted}, want: readiness.Failed, evicted: true},
		"evicted and replaced":       {job: proxied("Never", ""), pods: []corev1.Pod{evicted, podWith(2, exits{"migrations": runs})}},
		"its pods are gone":          {job: proxied("Never", "Complete"), want: readiness.Complete},
	} {
		got := readiness.JudgeJob(tc.job, tc.pods)
		if got.State != tc.want || (got.Stop != nil) != tc.stop || got.Evicted != tc.evicted || strings.Contains(got.Message, "evicted") != tc.evicted {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

// Whatever the sidecars do, a Job is complete exactly when a main container has succeeded, and it stays so without its pods.
func TestOnlyTheMainContainerCompletesAJob(t *testing.T) {
	for seed := range uint64(1000) {
		random := rand.New(rand.NewPCG(seed, 0))
		exit := func() int32 { return []int32{runs, 0, 1, 137}[random.IntN(4)] }
		job := jobWith([]string{"Never", "OnFailure"}[random.IntN(2)], []string{"", "Failed"}[random.IntN(2)], "proxy", "migrations")
		var pods []corev1.Pod
		succeeded := false
		for range random.IntN(4) {
			main := exit()
			pods, succeeded = append(pods, podWith(random.Int64N(9), map[string]int32{"migrations": main, "proxy": exit(), "mesh": exit()})), succeeded || main == 0
		}
		got := readiness.JudgeJob(job, pods)
		if (got.State == readiness.Complete) != succeeded || got.Stop != nil && !succeeded {
			t.Fatalf("seed %d: got %+v", seed, got)
		}
		if got.Stop == nil {
			continue
		}
		if err := json.Unmarshal(got.Stop, &job.Object); err != nil {
			t.Fatal(err)
		}
		if after := readiness.JudgeJob(job, nil); after.State != readiness.Complete || after.Stop != nil {
			t.Fatalf("seed %d: after the patch: %+v", seed, after)
		}
	}
}
