package health_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/object"
)

func TestUnhealthyWorkloadStopsTheReleaseFromServingOnlyIfUsersNeedIt(t *testing.T) {
	tests := []struct {
		name       string
		labels     string
		available  int // Of 3 replicas.
		wantServes bool
	}{
		{
			name:       "the toolbox is down",
			labels:     "app: toolbox",
			wantServes: true,
		},
		{
			name:       "the exporter is down",
			labels:     "app: gitlab-exporter",
			wantServes: true,
		},
		{
			name:       "Prometheus is down",
			labels:     "app.kubernetes.io/name: prometheus",
			wantServes: true,
		},
		{
			name:   "the registry is down",
			labels: "app: registry",
		},
		{
			name:   "an unknown component is down",
			labels: "app: unknown",
		},
		{
			name:       "one Praefect is down",
			labels:     "app: praefect",
			available:  2,
			wantServes: true,
		},
		{
			name:      "one Gitaly with its own repositories is down",
			labels:    "app: gitaly",
			available: 2,
		},
		{
			name:       "one Gitaly of a replicated storage is down",
			labels:     "app: gitaly, storage: replicated",
			available:  2,
			wantServes: true,
		},
		{
			name:   "a whole replicated storage is down",
			labels: "app: gitaly, storage: down",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			live := parseObjectf(t, `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: a, labels: {%s}}
spec: {replicas: 3, selector: {matchLabels: {%s}}}
status: {availableReplicas: %d}`, tt.labels, tt.labels, tt.available)

			report := health.Judge(health.Facts{Objects: []health.Object{{Ref: object.RefOf(live), Live: live}}})

			if got := report.Serves(); got != tt.wantServes {
				t.Errorf("Serves() = %t, want %t; finding: %+v", got, tt.wantServes, report[0].Finding)
			}
			if got := report.Unhealthy(); len(got) != 1 {
				t.Errorf("Unhealthy() = %+v, want the one StatefulSet", got)
			}
		})
	}
}

func TestWhyJobFailedNamesTheDeadlineOfTheWaitForBatchedMigrations(t *testing.T) {
	job := parseObjectf(t, `
apiVersion: batch/v1
kind: Job
metadata: {name: wait, labels: {gitlab.com/batched-background-migrations-check: "true"}}
spec: {activeDeadlineSeconds: 60}
status: {conditions: [{type: Failed, status: "True", reason: DeadlineExceeded}]}`)

	got := health.WhyJobFailed(health.Object{Live: job})

	const want = "DeadlineExceeded: Job wait was stopped after 60 seconds; " +
		"raise gitlab.migrations.batchedBackgroundMigrationsCheck.activeDeadlineSeconds"
	if got != want {
		t.Errorf("cause = %q, want %q", got, want)
	}
}

func TestWhyJobFailedTellsTheCausesOfExitCode137Apart(t *testing.T) {
	const deadlineSetting = "gitlab.migrations.activeDeadlineSeconds"
	job := parseObjectf(t, `
apiVersion: batch/v1
kind: Job
metadata: {name: a, labels: {app: migrations}}
spec: {template: {spec: {activeDeadlineSeconds: 60, containers: [{name: migrations}]}}}
status: {conditions: [{type: Failed, status: "True", reason: PodFailurePolicy}]}`)
	started := metav1.Unix(100, 0)

	tests := []struct {
		name        string
		podReason   string
		exit        corev1.ContainerStateTerminated
		wantPrefix  string
		wantSetting bool
		wantLogs    bool
	}{
		{
			name:        "the deadline ends a running container",
			podReason:   "DeadlineExceeded",
			exit:        corev1.ContainerStateTerminated{ExitCode: 137, Reason: "Error", StartedAt: started},
			wantPrefix:  "DeadlineExceeded: ",
			wantSetting: true,
		},
		{
			name:       "the deadline passes before the container starts",
			podReason:  "DeadlineExceeded",
			exit:       corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"},
			wantPrefix: "Job a failed",
		},
		{
			name:       "the container runs out of memory",
			exit:       corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled", StartedAt: started},
			wantPrefix: "OOMKilled: ",
			wantLogs:   true,
		},
		{
			name:       "the pod is evicted",
			podReason:  "Evicted",
			exit:       corev1.ContainerStateTerminated{ExitCode: 137, Reason: "Error", StartedAt: started},
			wantPrefix: "Evicted: ",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var pod corev1.Pod
			pod.Spec.RestartPolicy = corev1.RestartPolicyNever
			pod.Status.Phase = corev1.PodFailed
			pod.Status.Reason = tt.podReason
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{
				{Name: "migrations", State: corev1.ContainerState{Terminated: &tt.exit}},
			}

			cause := health.WhyJobFailed(health.Object{Live: job, Pods: []corev1.Pod{pod}})

			if !strings.HasPrefix(cause, tt.wantPrefix) {
				t.Errorf("cause = %q, want it to start with %q", cause, tt.wantPrefix)
			}
			if got := strings.Contains(cause, deadlineSetting); got != tt.wantSetting {
				t.Errorf("names %s = %t, want %t; cause: %q", deadlineSetting, got, tt.wantSetting, cause)
			}
			if got := strings.Contains(cause, "kubectl logs"); got != tt.wantLogs {
				t.Errorf("suggests kubectl logs = %t, want %t; cause: %q", got, tt.wantLogs, cause)
			}
		})
	}
}
