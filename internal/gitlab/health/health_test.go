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

func decode(t *testing.T, format string, arguments ...any) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(fmt.Appendf(nil, format, arguments...), u); err != nil {
		t.Fatal(err)
	}
	return u
}

func TestAWorkloadIsJudgedWithItsAutoscaler(t *testing.T) {
	const hpa = "apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler"
	const keda = "apiVersion: keda.sh/v1alpha1, kind: ScaledObject"
	now := time.Unix(100000, 0)
	for name, c := range map[string]struct {
		app, autoscaler, progress, waiting string
		replicas, available                int
		podAge                             time.Duration
		forbidden                          error
		want                               health.State
		down                               bool
	}{
		"rolled out":              {replicas: 2, available: 2},
		"an added pod starts":     {autoscaler: hpa, replicas: 3, available: 2},
		"it crashes":              {autoscaler: hpa, replicas: 3, available: 2, waiting: "CrashLoopBackOff", want: health.InProgress},
		"it never gets ready":     {autoscaler: hpa, replicas: 3, available: 2, podAge: time.Hour, want: health.InProgress},
		"the template is new":     {autoscaler: hpa, replicas: 3, available: 2, progress: "ReplicaSetUpdated", want: health.InProgress},
		"no autoscaler":           {replicas: 3, available: 2, want: health.InProgress},
		"no pod is left":          {autoscaler: hpa, replicas: 3, want: health.InProgress, down: true},
		"idle":                    {autoscaler: keda},
		"waking up":               {autoscaler: keda, replicas: 1},
		"an idle webservice":      {app: "webservice", autoscaler: keda, want: health.Stopped, down: true},
		"stopped by a person":     {autoscaler: hpa, want: health.Stopped, down: true},
		"a stopped toolbox":       {app: "toolbox", want: health.Stopped},
		"autoscalers are unknown": {forbidden: errors.New("forbidden"), want: health.Unreadable},
	} {
		live := decode(t, `{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, labels: {app: %s, %s: gitlabcore}},
  spec: {replicas: %d}, status: {replicas: %[3]d, updatedReplicas: %[3]d, availableReplicas: %d,
  conditions: [{type: Progressing, reason: %s}]}}`,
			cmp.Or(c.app, "sidekiq"), object.LabelReleaseKind, c.replicas, c.available, cmp.Or(c.progress, "NewReplicaSetAvailable"))
		pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(now.Add(-c.podAge))}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: c.waiting}}}}
		facts := health.Facts{Now: now, Objects: []health.Object{{Ref: object.RefOf(live), Live: live, Pods: []corev1.Pod{pod}, PodsKnown: true}}}
		facts.AutoscalersErr = c.forbidden
		if c.autoscaler != "" && facts.NeedsAutoscalers() {
			facts.Autoscalers = append(facts.Autoscalers, decode(t, "{%s, spec: {scaleTargetRef: {name: a}}}", c.autoscaler))
		}
		report := health.Judge(facts)
		serves := !c.down && c.forbidden == nil
		if report[0].State != c.want || report.Down() != c.down || report.Serves() != serves {
			t.Errorf("%s: got state %d and %+v", name, report[0].State, report[0].Finding)
		}
	}
}

func TestOnlyAJobThatSucceededMayBeGone(t *testing.T) {
	for _, c := range []struct {
		kind   string
		seen   health.Object
		want   health.State
		serves bool
	}{
		{"batch/v1/Job", health.Object{Succeeded: true}, health.Healthy, true},
		{"batch/v1/Job", health.Object{}, health.Missing, true},
		{"v1/Secret", health.Object{}, health.Missing, true},
		{"apps/v1/StatefulSet", health.Object{}, health.Missing, false},
		{"apps/v1/StatefulSet", health.Object{Err: errors.New("forbidden")}, health.Unreadable, false},
	} {
		c.seen.Ref.GVK, _ = object.ParseKind(c.kind)
		report := health.Judge(health.Facts{Objects: []health.Object{c.seen}})
		if report[0].State != c.want || report.Serves() != c.serves {
			t.Errorf("%+v: got %+v", c, report[0])
		}
	}
}
