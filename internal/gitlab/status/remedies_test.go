package status_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The report is made at 03:00 on the day of these pods.
const (
	evictedPod = `
apiVersion: v1
kind: Pod
metadata: {name: a, creationTimestamp: "2026-05-02T02:55:00Z"}
status: {phase: Failed, reason: Evicted}`

	completedPod = `
apiVersion: v1
kind: Pod
metadata: {name: b}
status: {phase: Succeeded}`

	terminatingPod = `
apiVersion: v1
kind: Pod
metadata: {name: c, deletionTimestamp: "2026-05-02T03:00:20Z"}`

	podWithUnboundClaim = `
apiVersion: v1
kind: Pod
metadata: {name: d}
spec: {volumes: [{persistentVolumeClaim: {claimName: data}}]}
status:
  conditions: [{type: PodScheduled, status: "False", message: pod has unbound immediate PersistentVolumeClaims}]`
)

// test/kubelet follows this advice on a cluster.
func TestProblemOfAStuckWorkloadHasTheRemedyAndCommandForItsCause(t *testing.T) {
	hookJob := workloadYAML("batch/v1", "Job")
	statefulSet := workloadYAML("apps/v1", "StatefulSet")
	rollingDeployment := workloadYAML("apps/v1", "Deployment")
	recreateDeployment := rollingDeployment + "  strategy: {type: Recreate}"
	noClassEvent := eventYAML("02:00", "FailedBinding",
		"no persistent volumes available for this claim and no storage class is set")
	lowLimitEvent := eventYAML("02:00", "FailedCreate",
		`create Pod p-0 in StatefulSet p failed error: Pod "p-0" is invalid: [spec.containers[0].resources.requests: `+
			`Invalid value: "10Mi": must be less than or equal to memory limit of 8Mi, spec.init`)

	tests := []struct {
		name        string
		reason      string // Why the instance is not Ready.
		objects     []string
		wantCause   string // A substring.
		wantRemedy  string // A prefix, or empty for no remedy.
		wantCommand string
	}{
		{
			name:        "an evicted pod blocks a Recreate",
			reason:      "WorkloadsNotReady",
			objects:     []string{recreateDeployment, evictedPod},
			wantCause:   `"kubectl delete pod -n prod a"`,
			wantRemedy:  "Delete",
			wantCommand: "kubectl delete pod -n prod a",
		},
		{
			name:        "two ended pods block an upgrade",
			reason:      "InstanceUnhealthy",
			objects:     []string{recreateDeployment, evictedPod, completedPod},
			wantCause:   "2 ended pods",
			wantRemedy:  "Delete",
			wantCommand: "kubectl delete pod -n prod a b",
		},
		{
			name:        "an evicted pod does not block a rolling update",
			reason:      "WorkloadsNotReady",
			objects:     []string{rollingDeployment, evictedPod},
			wantCause:   "Evicted",
			wantCommand: "kubectl describe pod -n prod a",
		},
		{
			name:        "another pod is still terminating",
			reason:      "WorkloadsNotReady",
			objects:     []string{recreateDeployment, evictedPod, terminatingPod},
			wantCause:   "0 of 1",
			wantCommand: "kubectl describe pod -n prod c",
		},
		{
			name:        "a claim has no StorageClass",
			reason:      "WorkloadsNotReady",
			objects:     []string{statefulSet, podWithUnboundClaim, noClassEvent},
			wantCause:   "no storage class is set (PVC data)",
			wantRemedy:  "Make a StorageClass the default",
			wantCommand: "kubectl describe pvc -n prod",
		},
		{
			name:   "the StorageClass has been set since",
			reason: "WorkloadsNotReady",
			objects: []string{
				statefulSet,
				podWithUnboundClaim,
				noClassEvent,
				eventYAML("02:01", "Provisioning", ""),
			},
			wantCause:   "Unschedulable",
			wantCommand: "kubectl describe pvc -n prod",
		},
		{
			name:   "the StorageClass does not exist",
			reason: "WorkloadsNotReady",
			objects: []string{
				statefulSet,
				podWithUnboundClaim,
				eventYAML("02:00", "ProvisioningFailed", `storageclass.storage.k8s.io "fast" not found`),
			},
			wantCause:   `"fast" not found`,
			wantRemedy:  "Create that StorageClass",
			wantCommand: "kubectl describe pvc -n prod",
		},
		{
			name:        "a LimitRange has a low default",
			reason:      "WorkloadsNotReady",
			objects:     []string{statefulSet, lowLimitEvent},
			wantCause:   "pods: the memory request of 10Mi is above the default limit of 8Mi,",
			wantRemedy:  "Raise the default",
			wantCommand: "kubectl describe limitranges -n prod",
		},
		{
			name:        "a LimitRange has a low maximum",
			reason:      "WorkloadsNotReady",
			objects:     []string{statefulSet, forbiddenEvent("maximum cpu usage per Container is 1, but limit is 2")},
			wantCause:   "a LimitRange",
			wantRemedy:  "Widen",
			wantCommand: "kubectl describe limitranges -n prod",
		},
		{
			name:        "a quota requires limits",
			reason:      "HooksBlocked",
			objects:     []string{hookJob, forbiddenEvent("failed quota: team: must specify limits.cpu for: c")},
			wantRemedy:  "Add a LimitRange",
			wantCommand: "kubectl describe resourcequotas,limitranges -n prod",
		},
		{
			name:        "a quota is used up",
			reason:      "HooksBlocked",
			objects:     []string{hookJob, forbiddenEvent("exceeded quota: team")},
			wantRemedy:  "Raise the quota",
			wantCommand: "kubectl describe resourcequotas -n prod",
		},
		{
			name:        "the ServiceAccount is missing",
			reason:      "HooksBlocked",
			objects:     []string{hookJob, forbiddenEvent(`serviceaccount "a" not found`)},
			wantRemedy:  "Create the ServiceAccount",
			wantCommand: "kubectl describe serviceaccounts -n prod",
		},
		{
			name:        "the pod is forbidden for another reason",
			reason:      "HooksBlocked",
			objects:     []string{hookJob, forbiddenEvent("violates PodSecurity")},
			wantRemedy:  "Remove the cause",
			wantCommand: "kubectl describe job -n prod gitlab-part",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := firstProblem(t, tt.reason, tt.objects)

			if !strings.Contains(got.Cause, tt.wantCause) {
				t.Errorf("cause = %q, want it to contain %q", got.Cause, tt.wantCause)
			}
			if tt.wantRemedy == "" && got.Remedy != "" {
				t.Errorf("remedy = %q, want none", got.Remedy)
			}
			if !strings.HasPrefix(got.Remedy, tt.wantRemedy) {
				t.Errorf("remedy = %q, want it to start with %q", got.Remedy, tt.wantRemedy)
			}
			if !slices.Equal(got.Commands, []string{tt.wantCommand}) {
				t.Errorf("commands = %q, want only %q", got.Commands, tt.wantCommand)
			}
		})
	}
}

// firstProblem returns the first problem of an instance that has the given objects, and is not Ready for a reason.
func firstProblem(t *testing.T, reason string, manifests []string) status.Problem {
	t.Helper()

	core := `
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab}
status: {conditions: [{type: Ready, status: "False", reason: ` + reason + `, message: about gitlab-part}]}`

	var cluster fakeCluster
	for _, manifest := range append([]string{core}, manifests...) {
		cluster.addToRelease(testfile.Object(t, manifest), "part")
	}

	instance := readReport(t, cluster, status.Query{Now: now}).Instances[0]
	if len(instance.Problems) == 0 {
		t.Fatalf("instance = %+v, want a problem", instance)
	}

	return instance.Problems[0]
}

// workloadYAML returns the workload "gitlab-part", which selects all pods of a case.
func workloadYAML(apiVersion, kind string) string {
	return fmt.Sprintf(`
apiVersion: %s
kind: %s
metadata: {name: gitlab-part}
spec:
  selector: {matchLabels: {app: part}}
`, apiVersion, kind)
}

// eventYAML returns an Event at a time such as "02:00".
func eventYAML(clock, reason, message string) string {
	return fmt.Sprintf(`
apiVersion: v1
kind: Event
involvedObject: {name: data}
lastTimestamp: "2026-05-02T%s:00Z"
reason: %s
message: %q`, clock, reason, message)
}

// forbiddenEvent returns the Event for a pod that the API server refused.
func forbiddenEvent(cause string) string {
	return eventYAML("02:00", "FailedCreate", `pods "p" is forbidden: `+cause)
}
