package upgrade_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// The backup Job is derived from the chart's backup CronJob if there is one, and else from its toolbox.
const (
	toolboxYAML = `
apiVersion: apps/v1
kind: Deployment
metadata: {labels: {app: toolbox}}
spec:
  selector: {matchLabels: {app: toolbox}}
  template:
    spec:
      affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {}}]}}
      volumes: [{name: tmp, persistentVolumeClaim: {claimName: tmp}}]
      containers:
        - {name: proxy}
        - {name: toolbox, args: [/bin/bash, -c, "cp /etc/gitlab/.s3cfg $HOME && while sleep 3600; do :; done"]}`

	cronJobYAML = `
apiVersion: batch/v1
kind: CronJob
metadata: {labels: {app: toolbox}}
spec:
  jobTemplate:
    spec:
      activeDeadlineSeconds: 600
      template:
        spec:
          restartPolicy: OnFailure
          volumes: [{name: tmp, persistentVolumeClaim: {claimName: backup-tmp}}]
          containers:
            - name: toolbox-backup
              resources: {requests: {memory: 2Gi}}
              args: [/bin/bash, -c, "backup-utility --skip artifacts"]`
)

func TestBackupJobKeepsTheSetupAndTheNodeOfTheToolbox(t *testing.T) {
	g := NewWithT(t)
	userArgs := []string{"--skip", "a; b"}

	job := typed[batchv1.Job](t, backupJob(t, upgrade.Backup{Args: userArgs}))

	pod := job.Spec.Template.Spec
	toolbox := pod.Containers[1]
	script, scriptArgs := toolbox.Args[2], toolbox.Args[5:]
	g.Expect(script).To(ContainSubstring("\ncp /etc/gitlab/.s3cfg $HOME && backup-utility\n"))
	g.Expect(scriptArgs).To(Equal(userArgs), "the user's arguments stay outside the script")
	g.Expect(toolbox.Env[0].Value).NotTo(ContainSubstring("$"), "the kubelet would expand the variable")

	sameNodeAs := pod.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0]
	g.Expect(sameNodeAs.LabelSelector.MatchLabels).To(HaveKeyWithValue("app", "toolbox"))
	g.Expect(pod.Affinity.NodeAffinity).NotTo(BeNil(), "the toolbox's node affinity")

	rule := job.Spec.PodFailurePolicy.Rules[0]
	g.Expect(rule.OnPodConditions[0].Type).To(Equal(corev1.DisruptionTarget))
	g.Expect(rule.Action).To(Equal(batchv1.PodFailurePolicyActionIgnore), "an eviction must not fail the Job")
}

func TestBackupJobTakesThePodOfTheBackupCronJob(t *testing.T) {
	g := NewWithT(t)

	job := typed[batchv1.Job](t, backupJob(t, upgrade.Backup{CronJob: manifest(t, cronJobYAML)}))

	pod := job.Spec.Template.Spec
	container := pod.Containers[0]
	g.Expect(container.Name).To(Equal("toolbox"))
	g.Expect(container.Resources.Requests.Memory().String()).To(Equal("2Gi"))
	g.Expect(container.Args[2]).To(ContainSubstring("--skip artifacts"))
	g.Expect(pod.Volumes[0].PersistentVolumeClaim.ClaimName).To(Equal("backup-tmp"))
	g.Expect(pod.ActiveDeadlineSeconds).To(HaveValue(BeEquivalentTo(600)), "the pod's deadline")
	g.Expect(pod.RestartPolicy).To(Equal(corev1.RestartPolicyNever))

	g.Expect(pod.Affinity.PodAffinity).To(BeNil(), "the pod does not need the toolbox's node")
	antiAffinity := pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	g.Expect(antiAffinity).To(HaveLen(1), "the pod must not share its directory with a scheduled backup")
}

func TestCronJobOfAnotherToolboxCommandIsNotABackup(t *testing.T) {
	rakeCronJob := manifest(t, strings.Replace(cronJobYAML, "backup-utility", "gitlab-rake", 1))

	if layout.IsBackupCronJob(rakeCronJob) {
		t.Error("IsBackupCronJob() = true for gitlab-rake, want false")
	}
}

func TestBackupToTheBundledMinIOIsRefusedIfTheUpgradeRemovesIt(t *testing.T) {
	minio := manifest(t, `{apiVersion: apps/v1, kind: Deployment, metadata: {labels: {app: minio}}}`)
	toolbox := manifest(t, toolboxYAML)

	tests := []struct {
		name        string
		nextRelease []*unstructured.Unstructured
		args        []string
		wantErr     bool
	}{
		{
			name:        "MinIO is removed",
			nextRelease: []*unstructured.Unstructured{toolbox},
			wantErr:     true,
		},
		{
			name:        "MinIO stays",
			nextRelease: []*unstructured.Unstructured{toolbox, minio},
		},
		{
			name:        "awscli does not use MinIO's settings",
			nextRelease: []*unstructured.Unstructured{toolbox},
			args:        []string{"--s3tool", "awscli"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := upgrade.Backup{Next: tt.nextRelease, Args: tt.args}.Job(toolbox)

			if (err != nil) != tt.wantErr {
				t.Errorf("Job() error = %v, want an error: %t", err, tt.wantErr)
			}
		})
	}
}

func TestToolboxWithAnUnknownCommandMakesNoBackup(t *testing.T) {
	g := NewWithT(t)
	toolbox := manifest(t, strings.Replace(toolboxYAML, "while sleep 3600; do :; done", "/scripts/idle", 1))

	_, err := upgrade.Backup{}.Job(toolbox)
	g.Expect(err).To(MatchError(ContainSubstring(upgrade.OwnBackupRemedy)))

	setup := upgrade.BackupSetupOf([]*unstructured.Unstructured{toolbox}, nil)
	g.Expect(setup.NotUnderstood).To(BeTrue(), "admission must learn that the command is not understood")
}

func TestOnlyABackupJobWithTheScriptVerifiesItsArchive(t *testing.T) {
	g := NewWithT(t)
	withScript := backupJob(t, upgrade.Backup{})
	withoutScript := manifest(t, `
apiVersion: batch/v1
kind: Job
spec: {template: {spec: {containers: [{name: toolbox, args: [backup-utility]}]}}}`)

	g.Expect(upgrade.VerifiesArchive(withScript)).To(BeTrue(), "the Job of this operator")
	g.Expect(upgrade.VerifiesArchive(withoutScript)).To(BeFalse(), "the Job of an earlier operator")
}

// backupJob returns the Job of a backup for toolboxYAML.
func backupJob(t *testing.T, backup upgrade.Backup) *unstructured.Unstructured {
	t.Helper()
	job, err := backup.Job(manifest(t, toolboxYAML))
	if err != nil {
		t.Fatal(err)
	}
	return job
}
