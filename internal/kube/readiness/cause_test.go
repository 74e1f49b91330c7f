package readiness_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestDiagnosePodsExplainsTheStatusesThatARealKubeletWrites(t *testing.T) {
	now := time.Date(2026, time.May, 2, 3, 0, 0, 0, time.UTC)
	times := strings.NewReplacer("$longAgo", `"2026-05-02T01:00:00Z"`, "$justNow", `"2026-05-02T02:59:00Z"`)

	tests := []struct {
		name   string
		status string
		event  corev1.Event
		want   readiness.Diagnosis // Empty if nothing is wrong.
	}{
		{
			name: "ignores a container that has just started",
			status: `
				conditions: [{type: Ready, status: "False", lastTransitionTime: $justNow}],
				containerStatuses: [{name: c, state: {running: {startedAt: $justNow}}}]`,
		},
		{
			name: "ignores a container that starts after a reboot",
			status: `
				conditions: [{type: Ready, status: "False", lastTransitionTime: $justNow}],
				containerStatuses: [{name: c, state: {running: {startedAt: $justNow}},
					lastState: {terminated: {exitCode: 255, reason: Unknown, finishedAt: $justNow}}}]`,
		},
		{
			name: "ignores a closed readiness gate",
			status: `conditions: [{type: ContainersReady, status: "True"},
			{type: Ready, status: "False", reason: ReadinessGatesNotReady}]`,
		},
		{
			name: "ignores an eviction of long ago",
			status: `
				conditions: [{type: Ready, status: "False", lastTransitionTime: $longAgo}],
				phase: Failed, reason: Evicted`,
		},
		{
			name: "blames the readiness probe if a container never gets ready",
			status: `
				conditions: [{type: Ready, status: "False", lastTransitionTime: $longAgo}],
				containerStatuses: [{name: c, state: {running: {startedAt: $longAgo}}}]`,
			want: readiness.Diagnosis{
				Cause:     "Unhealthy: container c of pod p fails its readiness probe since 2026-05-02T01:00:00Z",
				Container: "c",
			},
		},
		{
			name: "blames the readiness probe rather than a crash of long ago",
			status: `
				conditions: [{type: Ready, status: "False", lastTransitionTime: $justNow}],
				containerStatuses: [{name: c, state: {running: {startedAt: $longAgo}},
					lastState: {terminated: {exitCode: 1, finishedAt: $longAgo}}}]`,
			want: readiness.Diagnosis{
				Cause:     "Unhealthy: container c of pod p fails its readiness probe since 2026-05-02T02:59:00Z",
				Container: "c",
			},
		},
		{
			name: "points to the previous log of a failed init container that runs again",
			status: `
				conditions: [{type: Ready, status: "False", lastTransitionTime: $longAgo}],
				initContainerStatuses: [{name: c, state: {running: {startedAt: $justNow}},
					lastState: {terminated: {exitCode: 1, reason: Error, finishedAt: $justNow}}}]`,
			want: readiness.Diagnosis{
				Cause:       "Error: container c of pod p ended with exit code 1",
				Container:   "c",
				PreviousLog: true,
			},
		},
		{
			name: "blames the liveness probe that stopped a container",
			status: `
				conditions: [{type: Ready, status: "False", lastTransitionTime: $longAgo}],
				containerStatuses: [{name: c, state: {running: {startedAt: $justNow}}, restartCount: 3,
					lastState: {terminated: {exitCode: 0, finishedAt: $justNow}}}]`,
			event: corev1.Event{Reason: "Killing", Message: "Container c failed liveness probe, will be restarted"},
			want: readiness.Diagnosis{
				Cause:       "Unhealthy: container c of pod p fails its liveness probe, restart count 3",
				Container:   "c",
				PreviousLog: true,
			},
		},
		{
			name:   "points to no log if the command does not exist",
			status: `containerStatuses: [{name: c, state: {terminated: {exitCode: 128, reason: StartError}}}]`,
			want:   readiness.Diagnosis{Cause: "StartError: container c of pod p ended with exit code 128"},
		},
		{
			name: "reports the eviction of a pod that stopped cleanly",
			status: `
				conditions: [{type: Ready, status: "False", lastTransitionTime: $justNow}],
				phase: Succeeded`,
			event: corev1.Event{Reason: "Evicted", Message: "The node was low on resource: memory. "},
			want:  readiness.Diagnosis{Cause: "Evicted: The node was low on resource: memory (pod p)"},
		},
		{
			name:   "reports a lost node",
			status: `conditions: [{type: ContainersReady, status: "True"}, {type: Ready, status: "False"}]`,
			want: readiness.Diagnosis{
				Cause:    "NodeNotReady: node node-1 has stopped reporting on pod p",
				LostNode: "node-1",
			},
		},
		{
			name:   "reports a missing key of a mounted Secret",
			status: `phase: Pending`,
			event:  corev1.Event{Reason: "FailedMount", Message: "references non-existent secret key: s3cfg"},
			want:   readiness.Diagnosis{Cause: "FailedMount: references non-existent secret key: s3cfg (pod p)"},
		},
		{
			name: "shortens the message of a failed pull",
			status: `containerStatuses: [{name: c, state: {waiting: {reason: ErrImagePull, message: '` +
				`failed to pull and unpack image "a:1": failed to resolve reference "a:1": pull access denied'}}}]`,
			want: readiness.Diagnosis{
				Cause: `ErrImagePull: pull access denied, for image "a:1" (container c of pod p)`,
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			facts := readiness.PodFacts{
				Pods:   []corev1.Pod{podWithStatus(t, times.Replace(tt.status))},
				Now:    now,
				Events: func(fields.Set) []corev1.Event { return []corev1.Event{tt.event} },
			}
			want := tt.want
			if want.Cause != "" {
				want.Pod = "p" // Every diagnosis names the only pod.
			}

			if diff := cmp.Diff(want, facts.DiagnosePods()); diff != "" {
				t.Errorf("DiagnosePods() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestEndedPodsAndPodsOfJobsDoNotCountForADeployment(t *testing.T) {
	deployment := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "apps/v1", "kind": "Deployment"}}
	running := podWithStatus(t, "phase: Running")
	backup := podWithStatus(t, "phase: Running")
	backup.Spec.RestartPolicy = corev1.RestartPolicyNever
	selected := []corev1.Pod{backup, podWithStatus(t, "phase: Succeeded"), running, podWithStatus(t, "phase: Failed")}

	got := readiness.WithoutEndedPods(readiness.OwnPods(deployment, selected))

	if diff := cmp.Diff([]corev1.Pod{running}, got); diff != "" {
		t.Errorf("pods of the Deployment (-want +got):\n%s", diff)
	}
}

// podWithStatus returns the pod "p" on "node-1". The status is a YAML flow mapping without its braces.
func podWithStatus(t *testing.T, status string) corev1.Pod {
	t.Helper()

	var pod corev1.Pod
	text := "{metadata: {name: p}, spec: {nodeName: node-1}, status: {" + status + "}}"
	if err := yaml.UnmarshalStrict([]byte(text), &pod); err != nil {
		t.Fatal(err)
	}
	return pod
}
