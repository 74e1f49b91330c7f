package health_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/object"
)

func TestOnlyWhatUsersNeedStopsTheReleaseFromServing(t *testing.T) {
	for labels, c := range map[string]struct {
		available int
		serves    bool
	}{
		"app: toolbox":                       {serves: true},
		"app: gitlab-exporter":               {serves: true},
		"app.kubernetes.io/name: prometheus": {serves: true},
		"app: registry":                      {},
		"app: unknown":                       {},
		"app: praefect":                      {available: 2, serves: true},
		"app: gitaly":                        {available: 2},
		"app: gitaly, storage: replicated":   {available: 2, serves: true},
		"app: gitaly, storage: down":         {},
	} {
		live := decode(t, `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a, labels: {%s}},
  spec: {replicas: 3, selector: {matchLabels: {%[1]s}}}, status: {availableReplicas: %d}}`, labels, c.available)

		report := health.Judge(health.Facts{Objects: []health.Object{{Ref: object.RefOf(live), Live: live}}})
		if report.Serves() != c.serves || len(report.Unhealthy()) != 1 {
			t.Errorf("%s: serves is %t with %+v", labels, report.Serves(), report[0].Finding)
		}
	}
}

func TestExitCode137IsToldApartByItsCause(t *testing.T) {
	job := decode(t, `{apiVersion: batch/v1, kind: Job, metadata: {name: a, labels: {app: migrations}},
  spec: {template: {spec: {activeDeadlineSeconds: 60, containers: [{name: migrations}]}}},
  status: {conditions: [{type: Failed, status: "True", reason: PodFailurePolicy}]}}`)

	for _, c := range []struct {
		podReason, containerReason, start string
		namesSetting, offersLog           bool
	}{
		{podReason: "DeadlineExceeded", containerReason: "Error", start: "DeadlineExceeded: ", namesSetting: true},
		{podReason: "DeadlineExceeded", containerReason: "ContainerStatusUnknown", start: "Job a failed"},
		{containerReason: "OOMKilled", start: "OOMKilled: ", offersLog: true},
		{podReason: "Evicted", containerReason: "Error", start: "Evicted: "},
	} {
		exit := &corev1.ContainerStateTerminated{ExitCode: 137, Reason: c.containerReason}
		if c.containerReason != "ContainerStatusUnknown" {
			exit.StartedAt = metav1.Unix(100, 0)
		}
		pod := corev1.Pod{
			Spec: corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever},
			Status: corev1.PodStatus{
				Phase: corev1.PodFailed, Reason: c.podReason,
				ContainerStatuses: []corev1.ContainerStatus{{Name: "migrations", State: corev1.ContainerState{Terminated: exit}}},
			},
		}

		got := health.WhyJobFailed(health.Object{Live: job, Pods: []corev1.Pod{pod}})
		namesSetting := strings.Contains(got, "gitlab.migrations.activeDeadlineSeconds")
		offersLog := strings.Contains(got, "kubectl logs")
		if !strings.HasPrefix(got, c.start) || namesSetting != c.namesSetting || offersLog != c.offersLog {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
