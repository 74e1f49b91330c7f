package health_test

import (
	"cmp"
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/object"
)

func TestJudgeTellsAutoscalingFromAnUnhealthyDeployment(t *testing.T) {
	const (
		hpa  = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, spec: {scaleTargetRef: {name: a}}}"
		keda = "{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, spec: {scaleTargetRef: {name: a}}}"
	)

	tests := []struct {
		name           string
		deployment     deployment
		autoscaler     string
		autoscalersErr error
		wantState      health.State
		wantServes     bool
		wantDown       bool
	}{
		{
			name:       "all replicas are available",
			deployment: deployment{replicas: 2, available: 2},
			wantState:  health.Healthy,
			wantServes: true,
		},
		{
			name:       "a pod that the HPA added starts",
			deployment: deployment{replicas: 3, available: 2},
			autoscaler: hpa,
			wantState:  health.Healthy,
			wantServes: true,
		},
		{
			name:       "the added pod crashes",
			deployment: deployment{replicas: 3, available: 2, podWaitsFor: "CrashLoopBackOff"},
			autoscaler: hpa,
			wantState:  health.InProgress,
			wantServes: true,
		},
		{
			name:       "the added pod never gets ready",
			deployment: deployment{replicas: 3, available: 2, podAge: time.Hour},
			autoscaler: hpa,
			wantState:  health.InProgress,
			wantServes: true,
		},
		{
			name:       "a new template is being rolled out",
			deployment: deployment{replicas: 3, available: 2, progressReason: "ReplicaSetUpdated"},
			autoscaler: hpa,
			wantState:  health.InProgress,
			wantServes: true,
		},
		{
			name:       "a pod is missing without an autoscaler",
			deployment: deployment{replicas: 3, available: 2},
			wantState:  health.InProgress,
			wantServes: true,
		},
		{
			name:       "no pod is available",
			deployment: deployment{replicas: 3},
			autoscaler: hpa,
			wantState:  health.InProgress,
			wantDown:   true,
		},
		{
			name:       "KEDA has scaled Sidekiq to zero",
			autoscaler: keda,
			wantState:  health.Healthy,
			wantServes: true,
		},
		{
			name:       "KEDA scales Sidekiq up from zero",
			deployment: deployment{replicas: 1},
			autoscaler: keda,
			wantState:  health.Healthy,
			wantServes: true,
		},
		{
			name:       "KEDA has scaled the webservice to zero",
			deployment: deployment{app: "webservice"},
			autoscaler: keda,
			wantState:  health.Stopped,
			wantDown:   true,
		},
		{
			name:       "a person has scaled Sidekiq to zero",
			autoscaler: hpa,
			wantState:  health.Stopped,
			wantDown:   true,
		},
		{
			name:       "a person has scaled the toolbox to zero",
			deployment: deployment{app: "toolbox"},
			wantState:  health.Stopped,
			wantServes: true,
		},
		{
			name:           "the autoscalers cannot be read",
			autoscalersErr: errors.New("forbidden"),
			wantState:      health.Unreadable,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			facts := tt.deployment.facts(t)
			facts.AutoscalersErr = tt.autoscalersErr
			if tt.autoscaler != "" && facts.NeedsAutoscalers() {
				facts.Autoscalers = append(facts.Autoscalers, parseObjectf(t, "%s", tt.autoscaler))
			}

			report := health.Judge(facts)

			if got := report[0].State; got != tt.wantState {
				t.Errorf("state = %d, want %d; finding: %+v", got, tt.wantState, report[0].Finding)
			}
			if got := report.Serves(); got != tt.wantServes {
				t.Errorf("Serves() = %t, want %t", got, tt.wantServes)
			}
			if got := report.Down(); got != tt.wantDown {
				t.Errorf("Down() = %t, want %t", got, tt.wantDown)
			}
		})
	}
}

func TestAbsentObjectIsHealthyOnlyIfItIsAJobThatSucceeded(t *testing.T) {
	tests := []struct {
		name       string
		kind       string
		object     health.Object
		wantState  health.State
		wantServes bool
	}{
		{
			name:       "a Job that succeeded",
			kind:       "batch/v1/Job",
			object:     health.Object{Succeeded: true},
			wantState:  health.Healthy,
			wantServes: true,
		},
		{
			name:       "a Job that never succeeded",
			kind:       "batch/v1/Job",
			wantState:  health.Missing,
			wantServes: true,
		},
		{
			name:       "a Secret",
			kind:       "v1/Secret",
			wantState:  health.Missing,
			wantServes: true,
		},
		{
			name:      "a StatefulSet",
			kind:      "apps/v1/StatefulSet",
			wantState: health.Missing,
		},
		{
			name:      "a StatefulSet that cannot be read",
			kind:      "apps/v1/StatefulSet",
			object:    health.Object{Err: errors.New("forbidden")},
			wantState: health.Unreadable,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.object.Ref.GVK, _ = object.ParseKind(tt.kind)

			report := health.Judge(health.Facts{Objects: []health.Object{tt.object}})

			if got := report[0].State; got != tt.wantState {
				t.Errorf("state = %d, want %d; finding: %+v", got, tt.wantState, report[0].Finding)
			}
			if got := report.Serves(); got != tt.wantServes {
				t.Errorf("Serves() = %t, want %t", got, tt.wantServes)
			}
		})
	}
}

// deployment describes the Deployment "a" and one pod of it. The zero value is a rolled-out Sidekiq with no replicas.
type deployment struct {
	app            string
	replicas       int
	available      int
	progressReason string
	podWaitsFor    string
	podAge         time.Duration
}

// facts returns a release that has only this Deployment.
func (d deployment) facts(t *testing.T) health.Facts {
	t.Helper()

	app := cmp.Or(d.app, "sidekiq")
	reason := cmp.Or(d.progressReason, "NewReplicaSetAvailable")
	live := parseObjectf(t, `
apiVersion: apps/v1
kind: Deployment
metadata: {name: a, labels: {app: %s, %s: gitlabcore}}
spec: {replicas: %d}
status: {replicas: %d, updatedReplicas: %d, availableReplicas: %d, conditions: [{type: Progressing, reason: %s}]}
`, app, object.LabelReleaseKind, d.replicas, d.replicas, d.replicas, d.available, reason)

	now := time.Unix(100000, 0)
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: d.podWaitsFor}}
	var pod corev1.Pod
	pod.CreationTimestamp = metav1.NewTime(now.Add(-d.podAge))
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: waiting}}

	return health.Facts{
		Now:     now,
		Objects: []health.Object{{Ref: object.RefOf(live), Live: live, Pods: []corev1.Pod{pod}, PodsKnown: true}},
	}
}

// parseObjectf formats a manifest and parses it.
func parseObjectf(t *testing.T, format string, arguments ...any) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(fmt.Appendf(nil, format, arguments...), u); err != nil {
		t.Fatal(err)
	}
	return u
}
