package readiness_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func podWithStatus(t *testing.T, status string) corev1.Pod {
	t.Helper()
	var pod corev1.Pod
	text := "{metadata: {name: p}, spec: {nodeName: node-1}, status: {" + status + "}}"
	if err := yaml.UnmarshalStrict([]byte(text), &pod); err != nil {
		t.Fatal(err)
	}
	return pod
}

func TestTheStatesOfARealKubelet(t *testing.T) {
	const (
		longAgo = `"2026-05-02T01:00:00Z"`
		justNow = `"2026-05-02T02:59:00Z"`

		unreadyForLong = `conditions: [{type: Ready, status: "False", lastTransitionTime: ` + longAgo + `}], `
		justUnready    = `conditions: [{type: Ready, status: "False", lastTransitionTime: ` + justNow + `}], `
		runsForLong    = `name: c, state: {running: {startedAt: ` + longAgo + `}}`
		justStarted    = `name: c, state: {running: {startedAt: ` + justNow + `}}`
	)
	type diagnosis = readiness.Diagnosis

	for name, c := range map[string]struct {
		status string
		event  corev1.Event
		want   diagnosis
	}{
		"a container starts": {status: justUnready + `containerStatuses: [{` + justStarted + `}]`},
		"a container starts after a reboot": {status: justUnready + `containerStatuses: [{` + justStarted + `,
			lastState: {terminated: {exitCode: 255, reason: Unknown, finishedAt: ` + justNow + `}}}]`},
		"a readiness gate is closed": {status: `conditions: [{type: ContainersReady, status: "True"},
			{type: Ready, status: "False", reason: ReadinessGatesNotReady}]`},
		"an eviction was long ago": {status: unreadyForLong + `phase: Failed, reason: Evicted`},
		"a container never gets ready": {
			status: unreadyForLong + `containerStatuses: [{` + runsForLong + `}]`,
			want: diagnosis{
				Cause: "Unhealthy: container c of pod p fails its readiness probe since 2026-05-02T01:00:00Z", Container: "c",
			},
		},
		"a probe fails long after a crash": {
			status: justUnready + `containerStatuses: [{` + runsForLong + `,
				lastState: {terminated: {exitCode: 1, finishedAt: ` + longAgo + `}}}]`,
			want: diagnosis{
				Cause: "Unhealthy: container c of pod p fails its readiness probe since 2026-05-02T02:59:00Z", Container: "c",
			},
		},
		"a failed init container runs again": {
			status: unreadyForLong + `initContainerStatuses: [{` + justStarted + `,
				lastState: {terminated: {exitCode: 1, reason: Error, finishedAt: ` + justNow + `}}}]`,
			want: diagnosis{Cause: "Error: container c of pod p ended with exit code 1", Container: "c", PreviousLog: true},
		},
		"the liveness probe stops a container": {
			status: unreadyForLong + `containerStatuses: [{` + justStarted + `, restartCount: 3,
				lastState: {terminated: {exitCode: 0, finishedAt: ` + justNow + `}}}]`,
			event: corev1.Event{Reason: "Killing", Message: "Container c failed liveness probe, will be restarted"},
			want: diagnosis{
				Cause: "Unhealthy: container c of pod p fails its liveness probe, restart count 3", Container: "c", PreviousLog: true,
			},
		},
		"a command does not exist, so there is no log": {
			status: `containerStatuses: [{name: c, state: {terminated: {exitCode: 128, reason: StartError}}}]`,
			want:   diagnosis{Cause: "StartError: container c of pod p ended with exit code 128"},
		},
		"an evicted pod stops cleanly": {
			status: justUnready + `phase: Succeeded`,
			event:  corev1.Event{Reason: "Evicted", Message: "The node was low on resource: memory. "},
			want:   diagnosis{Cause: "Evicted: The node was low on resource: memory (pod p)"},
		},
		"a node is lost": {
			status: `conditions: [{type: ContainersReady, status: "True"}, {type: Ready, status: "False"}]`,
			want:   diagnosis{Cause: "NodeNotReady: node node-1 has stopped reporting on pod p", LostNode: "node-1"},
		},
		"a key is missing": {
			status: `phase: Pending`,
			event:  corev1.Event{Reason: "FailedMount", Message: "references non-existent secret key: s3cfg"},
			want:   diagnosis{Cause: "FailedMount: references non-existent secret key: s3cfg (pod p)"},
		},
		"a pull fails": {
			status: `containerStatuses: [{name: c, state: {waiting: {reason: ErrImagePull, message: '` +
				`failed to pull and unpack image "a:1": failed to resolve reference "a:1": pull access denied'}}}]`,
			want: diagnosis{Cause: `ErrImagePull: pull access denied, for image "a:1" (container c of pod p)`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			facts := readiness.PodFacts{
				Pods:   []corev1.Pod{podWithStatus(t, c.status)},
				Now:    time.Date(2026, time.May, 2, 3, 0, 0, 0, time.UTC),
				Events: func(fields.Set) []corev1.Event { return []corev1.Event{c.event} },
			}
			if c.want.Cause != "" {
				c.want.Pod = "p"
			}
			if diff := cmp.Diff(c.want, facts.DiagnosePods()); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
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

	if diff := cmp.Diff([]corev1.Pod{running}, readiness.WithoutEndedPods(readiness.OwnPods(deployment, selected))); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
