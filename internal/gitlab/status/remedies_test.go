package status_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// firstProblem returns the first problem of an instance that has the given objects, and is not Ready for a reason.
func firstProblem(t *testing.T, reason string, manifests []string) status.Problem {
	t.Helper()
	core := `{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabCore, metadata: {name: gitlab},
  status: {conditions: [{type: Ready, status: "False", reason: ` + reason + `, message: about gitlab-part}]}}`

	labels := object.ReleaseKey{Namespace: "prod", Name: "gitlab", Kind: "gitlabcore"}.Labels()
	labels["app"] = "part"

	var objects []*unstructured.Unstructured
	for _, manifest := range append([]string{core}, manifests...) {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(manifest), obj); err != nil {
			t.Fatal(err)
		}
		obj.SetNamespace("prod")
		obj.SetLabels(labels)
		objects = append(objects, obj)
	}

	report, err := status.Read(t.Context(), cluster{objects: objects}, status.Query{Now: now})
	if err != nil || len(report.Instances[0].Problems) == 0 {
		t.Fatalf("got %+v, %v", report, err)
	}
	return report.Instances[0].Problems[0]
}

// test/kubelet follows this advice on a cluster.
func TestTheAdviceFitsTheCause(t *testing.T) {
	const (
		part        = `metadata: {name: gitlab-part}, spec: {selector: {matchLabels: {app: part}}`
		hook        = `{apiVersion: batch/v1, kind: Job, ` + part + `}}`
		statefulSet = `{apiVersion: apps/v1, kind: StatefulSet, ` + part + `}}`
		rolling     = `{apiVersion: apps/v1, kind: Deployment, ` + part + `}}`
		recreating  = `{apiVersion: apps/v1, kind: Deployment, ` + part + `, strategy: {type: Recreate}}}`

		evicted = `{apiVersion: v1, kind: Pod, metadata: {name: a, creationTimestamp: "2026-05-02T02:55:00Z"},
  status: {phase: Failed, reason: Evicted}}`
		completed = `{apiVersion: v1, kind: Pod, metadata: {name: b}, status: {phase: Succeeded}}`
		stopping  = `{apiVersion: v1, kind: Pod, metadata: {name: c, deletionTimestamp: "2026-05-02T03:00:20Z"}}`
		unbound   = `{apiVersion: v1, kind: Pod, metadata: {name: d}, spec: {volumes: [{persistentVolumeClaim: {claimName: data}}]},
  status: {conditions: [{type: PodScheduled, status: "False", message: pod has unbound immediate PersistentVolumeClaims}]}}`

		waiting = "WorkloadsNotReady"
	)
	event := func(minute int, reason, message string) string {
		return fmt.Sprintf(`{apiVersion: v1, kind: Event, involvedObject: {name: data},
  lastTimestamp: "2026-05-02T02:%02d:00Z", reason: %s, message: %q}`, minute, reason, message)
	}
	forbidden := func(message string) string { return event(0, "FailedCreate", `pods "p" is forbidden: `+message) }
	noClass := event(0, "FailedBinding", "no persistent volumes available for this claim and no storage class is set")
	lowDefault := event(0, "FailedCreate", `create Pod p-0 in StatefulSet p failed error: Pod "p-0" is invalid: `+
		`[spec.containers[0].resources.requests: Invalid value: "10Mi": must be less than or equal to memory limit of 8Mi, spec.init`)

	for name, c := range map[string]struct {
		reason                 string
		objects                []string
		cause, remedy, command string
	}{
		"an evicted pod blocks": {waiting, []string{recreating, evicted}, `"kubectl delete pod -n prod a"`, "Delete", "delete pod -n prod a"},
		"two block an upgrade":  {"InstanceUnhealthy", []string{recreating, evicted, completed}, "2 ended pods", "Delete", "delete pod -n prod a b"},
		"a rolling update":      {waiting, []string{rolling, evicted}, "Evicted", "", "describe pod -n prod a"},
		"a later pod stops":     {waiting, []string{recreating, evicted, stopping}, "0 of 1", "", "describe pod -n prod c"},

		"no class":      {waiting, []string{statefulSet, unbound, noClass}, "no storage class is set (PVC data)", "Make a StorageClass the default", "describe pvc -n prod"},
		"class was set": {waiting, []string{statefulSet, unbound, noClass, event(1, "Provisioning", "")}, "Unschedulable", "", "describe pvc -n prod"},
		"unknown class": {
			waiting, []string{statefulSet, unbound, event(0, "ProvisioningFailed", `storageclass.storage.k8s.io "fast" not found`)},
			`"fast" not found`, "Create that StorageClass", "describe pvc -n prod",
		},

		"low default limit": {waiting, []string{statefulSet, lowDefault}, "pods: the memory request of 10Mi is above the default limit of 8Mi,", "Raise the default", "describe limitranges -n prod"},
		"low maximum":       {waiting, []string{statefulSet, forbidden("maximum cpu usage per Container is 1, but limit is 2")}, "a LimitRange", "Widen", "describe limitranges -n prod"},
		"limits required":   {"HooksBlocked", []string{hook, forbidden("failed quota: team: must specify limits.cpu for: c")}, "", "Add a LimitRange", "describe resourcequotas,limitranges -n prod"},
		"quota used up":     {"HooksBlocked", []string{hook, forbidden("exceeded quota: team")}, "", "Raise the quota", "describe resourcequotas -n prod"},
		"no ServiceAccount": {"HooksBlocked", []string{hook, forbidden(`serviceaccount "a" not found`)}, "", "Create the ServiceAccount", "describe serviceaccounts -n prod"},
		"another refusal":   {"HooksBlocked", []string{hook, forbidden("violates PodSecurity")}, "", "Remove the cause", "describe job -n prod gitlab-part"},
	} {
		got := firstProblem(t, c.reason, c.objects)
		hasRemedy := strings.HasPrefix(got.Remedy, c.remedy) && (got.Remedy == "") == (c.remedy == "")
		if !strings.Contains(got.Cause, c.cause) || !hasRemedy || !slices.Equal(got.Commands, []string{"kubectl " + c.command}) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
