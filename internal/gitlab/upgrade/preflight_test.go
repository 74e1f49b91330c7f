package upgrade_test

import (
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// The preflight Job is derived from the migrations Job of the next chart, and runs before that chart is applied.
const (
	migrationsConfigYAML = `
apiVersion: v1
kind: ConfigMap
metadata: {name: config}
data: {configure: a, database.yml.erb: b, resque.yml.erb: c, redis.cache.yml.erb: d, gitlab.yml.erb: e}`

	migrationsJobYAML = `
apiVersion: batch/v1
kind: Job
metadata: {name: gitlab-migrations-abc, labels: {app: migrations, team: a}}
spec:
  activeDeadlineSeconds: 60
  template:
    metadata: {labels: {app: migrations}}
    spec:
      restartPolicy: OnFailure
      containers:
        - {name: proxy}
        - {name: migrations, image: "toolbox:new", args: [/scripts/db-migrate]}
      volumes:
        - {name: config, configMap: {name: config}}
        - {name: secrets, projected: {sources: [{secret: {name: generated-later}}]}}`
)

func TestPreflightJobNeedsNothingThatTheUpgradeCreates(t *testing.T) {
	g := NewWithT(t)
	longestRelease := upgrade.Preparation{Release: strings.Repeat("a", 53)}

	job := preflightJob(t, upgrade.Preflight{Preparation: longestRelease, GitLabVersion: "19.0.1"})

	// The pod carries the settings of its servers itself, and waits for no Secret.
	pod := typed[batchv1.Job](t, job).Spec.Template
	g.Expect(servers.Files(&pod)).To(Equal(map[string]string{
		"configure":           "a",
		"database.yml.erb":    "b",
		"resque.yml.erb":      "c",
		"redis.cache.yml.erb": "d",
	}))
	secret := pod.Spec.Volumes[1].Projected.Sources[0].Secret
	g.Expect(secret.Optional).To(HaveValue(BeTrue()), "Secret %s must be optional", secret.Name)

	// The Job keeps the labels of the migrations without being taken for them.
	g.Expect(upgrade.Migrates(job)).To(BeFalse(), "the preflight counts as a migration")
	g.Expect(upgrade.Interrupted(job)).To(BeFalse(), "the preflight counts as interrupted")
	g.Expect(len(job.GetName())).To(BeNumerically("<=", 63), "length of the name %s", job.GetName())
	g.Expect(job.GetLabels()).To(HaveKeyWithValue("team", "a"))
	g.Expect(pod.Labels).To(HaveKeyWithValue("app", "migrations"))

	// The script runs once, in the new image.
	container := pod.Spec.Containers[1]
	g.Expect(container.Image).To(Equal("toolbox:new"))
	g.Expect(container.Args).NotTo(ContainElement(ContainSubstring("$")), "the kubelet would expand the script")
	g.Expect(pod.Spec.RestartPolicy).To(Equal(corev1.RestartPolicyNever))
}

// A valid line is like "redis-login main 0". Anything else may be a password, and must not reach the status.
func TestFindingsIgnoresMalformedLinesOfAReport(t *testing.T) {
	const report = `hunter2
postgresql-login Hunter2! 0
hunter-two main 0
redis-login main 0 hunter2`

	failures, unchecked := upgrade.Findings(preflightJob(t, upgrade.Preflight{}), report)

	if len(failures) > 0 {
		t.Errorf("failures = %q, want none", failures)
	}
	if len(unchecked) > 0 {
		t.Errorf("unchecked = %q, want none", unchecked)
	}
}

func TestPreflightEndsWithItsMainContainerWhileASidecarRuns(t *testing.T) {
	tests := []struct {
		name          string
		exitCode      int32
		wantState     readiness.State
		wantUnchecked []string
	}{
		{
			name:      "the checks pass",
			wantState: readiness.Complete,
		},
		{
			name:      "a check fails",
			exitCode:  10,
			wantState: readiness.Failed,
		},
		{
			name:          "the image has no Ruby",
			exitCode:      127,
			wantState:     readiness.Complete,
			wantUnchecked: []string{"PostgreSQL and Redis, because the image has no Ruby"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
				{Name: "proxy", State: stillRunning()},
				{Name: "migrations", State: exited(tt.exitCode, "")},
			}}}

			result := upgrade.ResultOf(preflightJob(t, upgrade.Preflight{}), []corev1.Pod{pod})

			if result.State != tt.wantState {
				t.Errorf("state = %v, want %v", result.State, tt.wantState)
			}
			if !slices.Equal(result.Unchecked, tt.wantUnchecked) {
				t.Errorf("unchecked = %q, want %q", result.Unchecked, tt.wantUnchecked)
			}
		})
	}
}

// preflightJob returns the Job of a preflight for a release with the migrations above and any further objects.
func preflightJob(
	t *testing.T,
	check upgrade.Preflight,
	more ...*unstructured.Unstructured,
) *unstructured.Unstructured {
	t.Helper()

	migrations := []*unstructured.Unstructured{manifest(t, migrationsConfigYAML), manifest(t, migrationsJobYAML)}
	job, err := check.Job(slices.Concat(migrations, more))
	if err != nil {
		t.Fatalf("Job() error = %v", err)
	}

	return job
}
