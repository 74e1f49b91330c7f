package upgrade_test

import (
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestThePreflightPullsEveryNewImage(t *testing.T) {
	const gitaly = `{apiVersion: apps/v1, kind: StatefulSet, spec: {template: {spec: {imagePullSecrets: [{name: mirror}],
  initContainers: [{name: a, image: "toolbox:new"}], containers: [{name: b, image: "gitaly:new"}, {name: c, image: "exporter:1"}]}}}}`
	job, err := upgrade.Preflight{Running: []*unstructured.Unstructured{manifest(t, strings.ReplaceAll(gitaly, ":new", ":old"))}}.Job([]*unstructured.Unstructured{
		manifest(t, gitaly),
		manifest(t, `{apiVersion: batch/v1, kind: Job, metadata: {labels: {app: migrations}}, spec: {template: {spec: {containers: [{name: migrations, image: "toolbox:new"}]}}}}`),
	})
	if err != nil {
		t.Fatal(err)
	}
	pod := typed[batchv1.Job](t, job).Spec.Template.Spec
	if len(pod.Containers) != 2 || pod.Containers[1].Image != "gitaly:new" || len(pod.ImagePullSecrets) != 1 {
		t.Fatalf("it pulls %v with %v", pod.Containers[1:], pod.ImagePullSecrets)
	}
	if limits := pod.Containers[1].Resources.Limits; limits.Cpu().MilliValue() != 100 || limits.Memory().String() != "32Mi" || limits.StorageEphemeral().String() != "32Mi" {
		t.Errorf("a LimitRange would complete the limits %v", limits)
	}
	waits := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	for name, tc := range map[string]struct {
		state corev1.ContainerState
		want  readiness.State
	}{
		"pulled":                  {exited(0, ""), readiness.Complete},
		"without the program":     {exited(128, ""), readiness.Complete},
		"refused for its user":    {waits("CreateContainerConfigError"), readiness.Complete},
		"being pulled":            {waits("PodInitializing"), readiness.Running},
		"evicted before the pull": {corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"}}, readiness.Running},
		"not in the registry":     {waits("ImagePullBackOff"), readiness.Failed},
		"no name of an image":     {waits("InvalidImageName"), readiness.Failed},
	} {
		got := upgrade.ResultOf(job, []corev1.Pod{podOf(map[string]corev1.ContainerState{"migrations": exited(0, ""), pod.Containers[1].Name: tc.state})})
		named := strings.Contains(strings.Join(got.Failures, ""), `"gitaly:new"`)
		if got.State != tc.want || named != (tc.want == readiness.Failed) || got.Stop != nil && tc.want != readiness.Complete {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestTheWaitForBatchedMigrationsKeepsTheUsersScript(t *testing.T) {
	const wait = `gitlab-rails runner "$WAIT_FOR_BATCHED_MIGRATIONS"`
	const plain = "set -e\n/scripts/wait-for-deps\nexec " + wait
	for script, want := range map[string]string{
		"trap stop-proxy EXIT\n/scripts/db-migrate;\n":  "trap stop-proxy EXIT\n" + wait + ";\n",
		"start-proxy && timeout 1h /scripts/db-migrate": "start-proxy && timeout 1h " + wait,
		"# not /scripts/db-migrate\nmy-migrations":      plain,
		"/scripts/geo-db-migrate":                       plain,
	} {
		parts := upgrade.Parts{Migrations: manifest(t, `{apiVersion: batch/v1, kind: Job, metadata: {name: m}}`)}
		container := map[string]any{"name": "migrations", "args": []any{"/bin/bash", "-c", script}}
		if err := unstructured.SetNestedSlice(parts.Migrations.Object, []any{container}, "spec", "template", "spec", "containers"); err != nil {
			t.Fatal(err)
		}
		job := typed[batchv1.Job](t, parts.Job(upgrade.Attempt{Step: v2alpha1.UpgradeBatchedMigrations}))
		if got := job.Spec.Template.Spec.Containers[0].Args[2]; got != want {
			t.Errorf("%q became %q", script, got)
		}
	}
}
