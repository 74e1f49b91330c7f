package upgrade_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

const (
	toolboxYAML = `{apiVersion: apps/v1, kind: Deployment, metadata: {labels: {app: toolbox}}, spec: {selector: {matchLabels: {app: toolbox}}, template: {spec: {
  affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {}}]}},
  volumes: [{name: tmp, persistentVolumeClaim: {claimName: tmp}}],
  containers: [{name: proxy}, {name: toolbox, args: [/bin/bash, -c, "cp /etc/gitlab/.s3cfg $HOME && while sleep 3600; do :; done"]}]}}}}`
	cronJobYAML = `{apiVersion: batch/v1, kind: CronJob, metadata: {labels: {app: toolbox}}, spec: {jobTemplate: {spec: {activeDeadlineSeconds: 600, template: {spec: {
  restartPolicy: OnFailure, volumes: [{name: tmp, persistentVolumeClaim: {claimName: backup-tmp}}],
  containers: [{name: toolbox-backup, resources: {requests: {memory: 2Gi}}, args: [/bin/bash, -c, "backup-utility --skip artifacts"]}]}}}}}}`
)

func backupJob(t *testing.T, backup upgrade.Backup) *unstructured.Unstructured {
	t.Helper()
	job, err := backup.Job(manifest(t, toolboxYAML))
	if err != nil {
		t.Fatal(err)
	}
	return job
}

func TestTheBackupKeepsTheSetUpAndTheNodeOfTheToolbox(t *testing.T) {
	job := typed[batchv1.Job](t, backupJob(t, upgrade.Backup{Args: []string{"--skip", "a; b"}}))
	pod := job.Spec.Template.Spec
	args := pod.Containers[1].Args
	if !strings.Contains(args[2], "\ncp /etc/gitlab/.s3cfg $HOME && backup-utility\n") || !slices.Equal(args[5:], []string{"--skip", "a; b"}) || strings.Contains(pod.Containers[1].Env[0].Value, "$") {
		t.Errorf("it runs %q", args)
	}
	if term := pod.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0]; term.LabelSelector.MatchLabels["app"] != "toolbox" || pod.Affinity.NodeAffinity == nil {
		t.Errorf("it has the affinity %v", pod.Affinity)
	}
	if rule := job.Spec.PodFailurePolicy.Rules[0]; rule.Action != batchv1.PodFailurePolicyActionIgnore || rule.OnPodConditions[0].Type != corev1.DisruptionTarget {
		t.Errorf("an eviction fails it: %v", rule)
	}
}

func TestTheBackupIsMadeAsTheCronJobMakesIt(t *testing.T) {
	pod := typed[batchv1.Job](t, backupJob(t, upgrade.Backup{CronJob: manifest(t, cronJobYAML)})).Spec.Template.Spec
	main := pod.Containers[0]
	if main.Name != "toolbox" || main.Resources.Requests.Memory().String() != "2Gi" || !strings.Contains(main.Args[2], "--skip artifacts") ||
		pod.Volumes[0].PersistentVolumeClaim.ClaimName != "backup-tmp" || *pod.ActiveDeadlineSeconds != 600 || pod.RestartPolicy != corev1.RestartPolicyNever {
		t.Errorf("got %v", pod)
	}
	if pod.Affinity.PodAffinity != nil || len(pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution) != 1 {
		t.Errorf("it may share its directory with a scheduled backup: %v", pod.Affinity)
	}
	if reindex := manifest(t, strings.Replace(cronJobYAML, "backup-utility", "gitlab-rake", 1)); layout.IsBackupCronJob(reindex) {
		t.Error("another CronJob of the toolbox is taken for the backup")
	}
}

func TestNoBackupGoesToAStoreThatTheHopRemoves(t *testing.T) {
	minio := manifest(t, `{apiVersion: apps/v1, kind: Deployment, metadata: {labels: {app: minio}}}`)
	toolbox := manifest(t, toolboxYAML)
	if _, err := (upgrade.Backup{Next: []*unstructured.Unstructured{toolbox}}).Job(toolbox); err == nil {
		t.Error("it is made")
	}
	backupJob(t, upgrade.Backup{Next: []*unstructured.Unstructured{toolbox, minio}})
	backupJob(t, upgrade.Backup{Next: []*unstructured.Unstructured{toolbox}, Args: []string{"--s3tool", "awscli"}})
}

func TestCheckBackupArgs(t *testing.T) {
	for args, want := range map[string][]int{
		"--skip|registry|--maximum-backups|3|--rsyncable": nil,
		"--newer-option|value|--newer-flag":               nil,
		"-t|--cleanup":                                    nil,
		"--cleanup|--maximum-backups|3":                   {0},
		"--skip|lfs|--restore|-h":                         {2, 3},
		"--skip registry":                                 {0},
		"--skip=registry":                                 {0},
		"--skip|registry|lfs":                             {2},
		"--skip|lfs,db":                                   {1},
		"--skip":                                          {0},
		"--s3tool|aws|--backend|S3|--maximum-backups|0":   {1, 3, 5},
	} {
		var got []int
		for _, problem := range upgrade.CheckBackupArgs(strings.Split(args, "|")) {
			got = append(got, problem.Index)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", args, got, want)
		}
	}
}

func podOf(states map[string]corev1.ContainerState) corev1.Pod {
	var pod corev1.Pod
	for name, state := range states {
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{Name: name, State: state})
	}
	return pod
}

func exited(code int32, message string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: message}}
}

func TestTheArchiveIsKnownAfterThePodIsStopped(t *testing.T) {
	const archive = "s3://backups/1_2026_01_01_18.11.4-ee_gitlab_backup.tar"
	job := backupJob(t, upgrade.Backup{})
	before := upgrade.ResultOf(job, []corev1.Pod{podOf(map[string]corev1.ContainerState{
		"proxy": {Running: &corev1.ContainerStateRunning{}}, "toolbox": exited(0, "hunter2\nmissing lfs 0\nmissing registry_database 0\narchive "+archive),
	})})
	var patch struct {
		Metadata struct{ Annotations map[string]string }
	}
	if err := json.Unmarshal(before.Stop, &patch); err != nil || strings.Contains(string(before.Stop), "hunter2") {
		t.Fatalf("the patch is %s: %v", before.Stop, err)
	}
	job.SetAnnotations(patch.Metadata.Annotations)
	for _, got := range []upgrade.Result{before, upgrade.ResultOf(job, nil)} {
		if diff := cmp.Diff([]string{archive, "lfs", "registry database"}, append([]string{got.Archive}, got.Missing...)); diff != "" || got.State != readiness.Complete {
			t.Errorf("state %v, archive and what is missing (-want +got):\n%s", got.State, diff)
		}
	}
}

func TestABackupThatFillsItsNodesIsEnded(t *testing.T) {
	evicted := corev1.Pod{Status: corev1.PodStatus{Reason: "Evicted", Conditions: []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}}}}
	job := backupJob(t, upgrade.Backup{})
	if got := upgrade.ResultOf(job, []corev1.Pod{evicted, evicted}); got.State != readiness.Running || got.Stop != nil {
		t.Errorf("after two evictions: %+v", got)
	}
	if got := upgrade.ResultOf(job, []corev1.Pod{evicted, evicted, evicted}); got.State != readiness.Failed || got.Evicted || got.Stop == nil || len(got.Failures) != 1 {
		t.Errorf("after three: %+v", got)
	}
}

func TestTheArchiveIsKnownAfterThePodOfACompleteJobIsDeleted(t *testing.T) {
	const archive = "s3://backups/1_gitlab_backup.tar"
	job := backupJob(t, upgrade.Backup{})
	job.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Complete", "status": "True"}}}
	pods := []corev1.Pod{podOf(map[string]corev1.ContainerState{"toolbox": exited(0, "hunter2\nmissing lfs 0\narchive "+archive)})}
	sent := upgrade.ResultOf(job, pods).Stop
	var patch struct {
		Metadata struct{ Annotations map[string]string }
	}
	if err := json.Unmarshal(sent, &patch); err != nil || strings.Contains(string(sent), "hunter2") || strings.Contains(string(sent), "suspend") {
		t.Fatalf("the patch is %s: %v", sent, err)
	}
	job.SetAnnotations(patch.Metadata.Annotations)
	for _, got := range []upgrade.Result{upgrade.ResultOf(job, pods), upgrade.ResultOf(job, nil)} {
		if got.Archive != archive || !slices.Equal(got.Missing, []string{"lfs"}) || got.Stop != nil {
			t.Errorf("got %+v", got)
		}
	}
}

func TestOnlyABackupWithTheScriptVerifiesItsArchive(t *testing.T) {
	earlier := manifest(t, `{apiVersion: batch/v1, kind: Job, spec: {template: {spec: {containers: [{name: toolbox, args: [backup-utility]}]}}}}`)
	if upgrade.VerifiesArchive(earlier) || !upgrade.VerifiesArchive(backupJob(t, upgrade.Backup{})) {
		t.Error("the two are not told apart")
	}
}

func TestAToolboxThatIsNotUnderstoodMakesNoBackup(t *testing.T) {
	toolbox := manifest(t, strings.Replace(toolboxYAML, "while sleep 3600; do :; done", "/scripts/idle", 1))
	if job, err := (upgrade.Backup{}).Job(toolbox); err == nil || !strings.Contains(err.Error(), upgrade.OwnBackupRemedy) {
		t.Errorf("got %v, %v", job, err)
	}
	if !upgrade.BackupSetupOf([]*unstructured.Unstructured{toolbox}, nil).NotUnderstood {
		t.Error("admission is not told")
	}
}

func TestOneEvictionForAFullDiskEndsTheBackup(t *testing.T) {
	const lowOnDisk = "The node was low on resource: ephemeral-storage. Threshold quantity: 1Gi, available: 900Mi. "
	evicted := func(message string) corev1.PodStatus { return corev1.PodStatus{Reason: "Evicted", Message: message} }
	disrupted := func(reason, message string) corev1.PodStatus {
		return corev1.PodStatus{Conditions: []corev1.PodCondition{
			{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: reason, Message: message},
		}}
	}

	for name, tc := range map[string]struct {
		status corev1.PodStatus
		ends   bool
	}{
		"the node's disk":       {evicted(lowOnDisk), true},
		"only in the condition": {disrupted("TerminationByKubelet", lowOnDisk), true},
		"the pod's limit":       {evicted("Pod ephemeral local storage usage exceeds the total limit of containers 50Mi. "), true},
		"the container's limit": {evicted(`Container toolbox exceeded its local ephemeral storage limit "50Mi". `), true},
		"the volume's limit":    {evicted(`Usage of EmptyDir volume "toolbox-tmp" exceeds the limit "50Mi". `), true},
		"memory":                {evicted("The node was low on resource: memory. "), false},
		"a pod that never ran":  {evicted("Pod was rejected: The node had condition: [DiskPressure]. "), false},
		"a drain":               {disrupted("EvictionByEvictionAPI", "Eviction API: evicting"), false},
	} {
		got := upgrade.ResultOf(backupJob(t, upgrade.Backup{}), []corev1.Pod{{Status: tc.status}})

		ended := got.State == readiness.Failed && got.Stop != nil && !got.Evicted
		if ended != tc.ends || got.FilledDisk != tc.ends {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
