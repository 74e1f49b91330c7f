package upgrade_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestASidecarDoesNotHoldUpAPreflight(t *testing.T) {
	for code, want := range map[int32]readiness.State{0: readiness.Complete, 10: readiness.Failed, 127: readiness.Complete} {
		pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
			{Name: "proxy", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
			{Name: "migrations", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code}}},
		}}}
		if got := upgrade.ResultOf(preflightJob(t, upgrade.Preflight{}), []corev1.Pod{pod}); got.State != want || got.NoInterpreter != (code == 127) {
			t.Errorf("exit code %d: got %+v", code, got)
		}
	}
}

func TestAFailedMigrationKeepsItsPod(t *testing.T) {
	parts := upgrade.Split(rendered(t, "10.4.1", nil))
	for _, step := range []v2alpha1.UpgradeStep{v2alpha1.UpgradePreMigrations, v2alpha1.UpgradeMigrations} {
		job := typed[batchv1.Job](t, parts.Job(upgrade.Attempt{Step: step})).Spec
		if pod := job.Template.Spec; pod.RestartPolicy != corev1.RestartPolicyNever || job.ActiveDeadlineSeconds != nil || pod.ActiveDeadlineSeconds == nil {
			t.Errorf("%s: the Job controller would delete the pod of %+v", step, job)
		}
	}
}

func TestHistory(t *testing.T) {
	at := func(minute int64) time.Time { return time.Unix(minute*60, 0) }
	text := func(h upgrade.History) (out []string) {
		for _, hop := range h {
			line := fmt.Appendf(nil, "%s to %s", hop.From, hop.Version)
			for _, s := range hop.Steps {
				if line = fmt.Appendf(line, ", %s %d-", s.Step, s.StartedAt.Unix()/60); s.FinishedAt != nil {
					line = fmt.Append(line, s.FinishedAt.Unix()/60)
				}
			}
			out = append(out, string(line))
		}
		return out
	}
	h := upgrade.History(nil).Planned("10.3.0", []string{"10.4.1", "10.5.0"})
	for week := range int64(3) { // A backup that outlasts its window does not make the list grow.
		h.Enter("10.4.1", v2alpha1.UpgradeWindow, at(week*10))
		h.Enter("10.4.1", v2alpha1.UpgradePreflight, at(week*10+1))
		h.Pass("10.4.1", v2alpha1.UpgradePreflight, at(week*10+2), "")
		h.Enter("10.4.1", v2alpha1.UpgradeBackup, at(week*10+3))
	}
	h.Enter("10.4.1", v2alpha1.UpgradePreMigrations, at(25))
	h.Enter("10.4.1", v2alpha1.UpgradePreMigrations, at(26))
	const first = "10.3.0 to 10.4.1, Window 20-21, Preflight 21-22, Backup 23-25, PreMigrations 25-"
	if diff := cmp.Diff([]string{first, "10.4.1 to 10.5.0"}, text(h)); diff != "" {
		t.Errorf("under way (-want +got):\n%s", diff)
	}
	h.Finish("10.4.1", at(30))
	h.Enter("10.5.0", v2alpha1.UpgradeWindow, at(30))
	if diff := cmp.Diff([]string{first + "30"}, text(h.Planned("10.4.1", nil))); diff != "" {
		t.Errorf("canceled (-want +got):\n%s", diff)
	}
}
