package upgrade_test

import (
	"encoding/json"
	"testing"

	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// The backup reports in its container's termination message. Result.Stop is a patch of the Job, which saves that
// report in annotations and stops a pod that still runs.

// privateLine is a line of a termination message that is not part of the report, and must not be copied.
const privateLine = "hunter2"

func TestBackupResultOutlivesAPodThatIsStoppedForItsSidecar(t *testing.T) {
	g := NewWithT(t)
	const archive = "s3://backups/1_2026_01_01_18.11.4-ee_gitlab_backup.tar"
	job := backupJob(t, upgrade.Backup{})
	pod := podWith(map[string]corev1.ContainerState{
		"proxy":   stillRunning(),
		"toolbox": exited(0, privateLine+"\nmissing lfs 0\nmissing registry_database 0\narchive "+archive),
	})

	withPod := upgrade.ResultOf(job, []corev1.Pod{pod})
	applyAnnotations(t, job, withPod.Stop)
	withoutPod := upgrade.ResultOf(job, nil)

	g.Expect(string(withPod.Stop)).NotTo(ContainSubstring(privateLine))
	for when, result := range map[string]upgrade.Result{"with the pod": withPod, "without the pod": withoutPod} {
		g.Expect(result.State).To(Equal(readiness.Complete), "state %s", when)
		g.Expect(result.Archive).To(Equal(archive), "archive %s", when)
		g.Expect(result.Missing).To(Equal([]string{"lfs", "registry database"}), "missing data %s", when)
	}
}

func TestBackupResultOutlivesThePodOfACompleteJob(t *testing.T) {
	g := NewWithT(t)
	const archive = "s3://backups/1_gitlab_backup.tar"
	job := backupJob(t, upgrade.Backup{})
	markComplete(job)
	pod := podWith(map[string]corev1.ContainerState{
		"toolbox": exited(0, privateLine+"\nmissing lfs 0\narchive "+archive),
	})

	patch := upgrade.ResultOf(job, []corev1.Pod{pod}).Stop
	g.Expect(string(patch)).NotTo(ContainSubstring(privateLine))
	g.Expect(string(patch)).NotTo(ContainSubstring("suspend"), "a complete Job has no pod to stop")

	applyAnnotations(t, job, patch)
	for when, pods := range map[string][]corev1.Pod{"with the pod": {pod}, "without the pod": nil} {
		result := upgrade.ResultOf(job, pods)
		g.Expect(result.Archive).To(Equal(archive), "archive %s", when)
		g.Expect(result.Missing).To(Equal([]string{"lfs"}), "missing data %s", when)
		g.Expect(result.Stop).To(BeNil(), "a second patch %s", when)
	}
}

func TestThirdEvictionEndsTheBackup(t *testing.T) {
	g := NewWithT(t)
	job := backupJob(t, upgrade.Backup{})
	evicted := corev1.Pod{Status: corev1.PodStatus{
		Reason:     "Evicted",
		Conditions: []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}},
	}}

	afterTwo := upgrade.ResultOf(job, []corev1.Pod{evicted, evicted})
	g.Expect(afterTwo.State).To(Equal(readiness.Running), "state after two evictions")
	g.Expect(afterTwo.Stop).To(BeNil(), "patch after two evictions")

	afterThree := upgrade.ResultOf(job, []corev1.Pod{evicted, evicted, evicted})
	g.Expect(endsForGood(afterThree)).To(BeTrue(), "three evictions must end the backup: %+v", afterThree)
	g.Expect(afterThree.Failures).To(HaveLen(1))
}

func TestFirstEvictionEndsTheBackupOnlyIfItFilledADisk(t *testing.T) {
	const lowOnDisk = "The node was low on resource: ephemeral-storage. Threshold quantity: 1Gi, available: 900Mi. "
	evicted := func(message string) corev1.PodStatus { return corev1.PodStatus{Reason: "Evicted", Message: message} }
	disrupted := func(reason, message string) corev1.PodStatus {
		return corev1.PodStatus{Conditions: []corev1.PodCondition{
			{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: reason, Message: message},
		}}
	}

	tests := []struct {
		name      string
		status    corev1.PodStatus
		wantEnded bool
	}{
		{
			name:      "the node's disk",
			status:    evicted(lowOnDisk),
			wantEnded: true,
		},
		{
			name:      "the node's disk, named only in a condition",
			status:    disrupted("TerminationByKubelet", lowOnDisk),
			wantEnded: true,
		},
		{
			name:      "the pod's limit",
			status:    evicted("Pod ephemeral local storage usage exceeds the total limit of containers 50Mi. "),
			wantEnded: true,
		},
		{
			name:      "the container's limit",
			status:    evicted(`Container toolbox exceeded its local ephemeral storage limit "50Mi". `),
			wantEnded: true,
		},
		{
			name:      "the volume's limit",
			status:    evicted(`Usage of EmptyDir volume "toolbox-tmp" exceeds the limit "50Mi". `),
			wantEnded: true,
		},
		{
			name:   "memory",
			status: evicted("The node was low on resource: memory. "),
		},
		{
			name:   "a pod that never ran",
			status: evicted("Pod was rejected: The node had condition: [DiskPressure]. "),
		},
		{
			name:   "a drain",
			status: disrupted("EvictionByEvictionAPI", "Eviction API: evicting"),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := upgrade.ResultOf(backupJob(t, upgrade.Backup{}), []corev1.Pod{{Status: tt.status}})

			if got := endsForGood(result); got != tt.wantEnded {
				t.Errorf("ended = %t, want %t; result: %+v", got, tt.wantEnded, result)
			}
			if result.FilledDisk != tt.wantEnded {
				t.Errorf("FilledDisk = %t, want %t", result.FilledDisk, tt.wantEnded)
			}
		})
	}
}

// endsForGood reports whether the Job has failed, is stopped, and is not to be repeated as merely evicted.
func endsForGood(result upgrade.Result) bool {
	return result.State == readiness.Failed && result.Stop != nil && !result.Evicted
}

// applyAnnotations gives the Job the annotations of a patch.
func applyAnnotations(t *testing.T, job *unstructured.Unstructured, patch []byte) {
	t.Helper()

	var patched batchv1.Job
	if err := json.Unmarshal(patch, &patched); err != nil {
		t.Fatalf("parsing the patch %q: %v", patch, err)
	}
	job.SetAnnotations(patched.Annotations)
}
