package upgrade_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The Job controller deletes the pod, and so its log, after too many restarts and at the deadline of the Job.
func TestMigrationsJobKeepsItsPodAfterAFailure(t *testing.T) {
	parts := upgrade.Split(rendered(t, "10.4.1", nil))

	for _, step := range []v2alpha1.UpgradeStep{v2alpha1.UpgradePreMigrations, v2alpha1.UpgradeMigrations} {
		t.Run(string(step), func(t *testing.T) {
			job := typed[batchv1.Job](t, parts.Job(upgrade.Attempt{Step: step})).Spec

			pod := job.Template.Spec
			if pod.RestartPolicy != corev1.RestartPolicyNever {
				t.Errorf("restartPolicy = %s, want Never", pod.RestartPolicy)
			}
			if job.ActiveDeadlineSeconds != nil {
				t.Errorf("deadline of the Job = %d, want none", *job.ActiveDeadlineSeconds)
			}
			if pod.ActiveDeadlineSeconds == nil {
				t.Error("the pod has no deadline, want the one that the chart gives the Job")
			}
		})
	}
}

func TestKeepMigrationsPodsChangesNoImmutableFieldOfALiveJob(t *testing.T) {
	adjusted := migrationsWithDeadline(t, 60)
	upgrade.KeepMigrationsPods(adjusted, nil)

	tests := []struct {
		name string
		live *unstructured.Unstructured
	}{
		{name: "a Job as the chart rendered it", live: migrationsWithDeadline(t, 60)},
		{name: "a Job that was adjusted before", live: adjusted},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			desired := migrationsWithDeadline(t, 120)

			upgrade.KeepMigrationsPods(desired, tt.live)

			for _, field := range []string{"template", "podFailurePolicy"} {
				want := values.At(tt.live.Object, "spec", field)
				if diff := cmp.Diff(want, values.At(desired.Object, "spec", field)); diff != "" {
					t.Errorf("spec.%s changes (-live +desired):\n%s", field, diff)
				}
			}
		})
	}
}

func TestTheChartsWaitJobKeepsOnlyADeadlineOfTheUser(t *testing.T) {
	parts := upgrade.Parts{Migrations: migrationsWithDeadline(t, 3600), Batched: migrationsWithDeadline(t, 21600)}

	tests := []struct {
		name            string
		check           map[string]any // The user's values for batchedBackgroundMigrationsCheck.
		wantPodDeadline *int64
	}{
		{name: "drops the chart's default", check: map[string]any{"enabled": true}},
		{
			name:            "keeps the user's deadline, even if it equals the default",
			check:           map[string]any{"enabled": true, "activeDeadlineSeconds": 21600},
			wantPodDeadline: new(int64(21600)),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			migrations := map[string]any{"batchedBackgroundMigrationsCheck": tt.check}
			written := map[string]any{"gitlab": map[string]any{"migrations": migrations}}
			effective := values.Merge(values.Tree(values.FreeForm, "spec.chart.values", written))
			attempt := upgrade.Attempt{
				Step:             v2alpha1.UpgradeBatchedMigrations,
				KeepWaitDeadline: upgrade.SetsWaitDeadline(effective),
			}

			job := typed[batchv1.Job](t, parts.Job(attempt)).Spec

			if job.ActiveDeadlineSeconds != nil {
				t.Errorf("deadline of the Job = %d, want none", *job.ActiveDeadlineSeconds)
			}
			if diff := cmp.Diff(tt.wantPodDeadline, job.Template.Spec.ActiveDeadlineSeconds); diff != "" {
				t.Errorf("deadline of the pod (-want +got):\n%s", diff)
			}
		})
	}
}

func TestWaitForBatchedMigrationsReplacesOnlyTheMigrateCommandOfAScript(t *testing.T) {
	const (
		wait          = `gitlab-rails runner "$WAIT_FOR_BATCHED_MIGRATIONS"`
		defaultScript = "set -e\n/scripts/wait-for-deps\nexec " + wait
	)

	tests := []struct {
		name   string
		script string
		want   string
	}{
		{
			name:   "keeps a trap",
			script: "trap stop-proxy EXIT\n/scripts/db-migrate;\n",
			want:   "trap stop-proxy EXIT\n" + wait + ";\n",
		},
		{
			name:   "keeps a wrapper",
			script: "start-proxy && timeout 1h /scripts/db-migrate",
			want:   "start-proxy && timeout 1h " + wait,
		},
		{
			name:   "uses the default if the command is only in a comment",
			script: "# not /scripts/db-migrate\nmy-migrations",
			want:   defaultScript,
		},
		{
			name:   "uses the default for a similar command",
			script: "/scripts/geo-db-migrate",
			want:   defaultScript,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			parts := upgrade.Parts{Migrations: manifest(t, fmt.Sprintf(`
apiVersion: batch/v1
kind: Job
metadata: {name: m}
spec: {template: {spec: {containers: [{name: migrations, args: [/bin/bash, -c, %q]}]}}}`, tt.script))}

			job := typed[batchv1.Job](t, parts.Job(upgrade.Attempt{Step: v2alpha1.UpgradeBatchedMigrations}))

			if got := job.Spec.Template.Spec.Containers[0].Args[2]; got != tt.want {
				t.Errorf("script = %q, want %q", got, tt.want)
			}
		})
	}
}

// migrationsWithDeadline returns a migrations Job as the chart renders it.
func migrationsWithDeadline(t *testing.T, seconds int) *unstructured.Unstructured {
	t.Helper()

	return manifest(t, fmt.Sprintf(`
apiVersion: batch/v1
kind: Job
metadata: {labels: {app: migrations}}
spec: {activeDeadlineSeconds: %d, template: {spec: {restartPolicy: OnFailure}}}`, seconds))
}
