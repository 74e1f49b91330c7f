package status_test

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/object"
)

func TestTheProblemsFollowTheCluster(t *testing.T) {
	const (
		ready        = `{type: Ready, status: "True"}, {type: Available, status: "True"}`
		upgrading    = `{type: Ready, status: Unknown, reason: Upgrading}`
		failed       = `{type: Ready, status: "False", reason: MigrationsFailed}`
		unmaintained = `, {type: PatchesStopped, status: "True", reason: MinorUnmaintained}`

		inventory = `{apiVersion: v1, kind: ConfigMap, metadata: {name: gitlab-gitlabcore-inventory},
  data: {objects: "apps/v1/Deployment sidekiq"}}`
		unavailableSidekiq = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: sidekiq},
  spec: {selector: {matchLabels: {app: sidekiq}}}}`
		healthySidekiq = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: sidekiq},
  status: {replicas: 1, availableReplicas: 1, updatedReplicas: 1}}`
		pausedSidekiq = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: sidekiq, managedFields: [
  {manager: gitlabcore-controller, operation: Apply, fieldsV1: {"f:spec": {"f:paused": {}},
   "f:metadata": {"f:labels": {"f:operator.gitlab.com/release-name": {}}}}}]},
  spec: {paused: true, selector: {matchLabels: {app: sidekiq}}}}`
		crashingPod = `{apiVersion: v1, kind: Pod, metadata: {name: sidekiq},
  status: {initContainerStatuses: [{name: dependencies, state: {waiting: {reason: CrashLoopBackOff}}}]}}`

		migrations = `{apiVersion: batch/v1, kind: Job, metadata: {name: migrations},
  spec: {selector: {matchLabels: {app: migrations}}}}`
		attempt        = `{apiVersion: v1, kind: Pod, metadata: {name: migrations}, spec: {restartPolicy: Never}, `
		runningAttempt = attempt + `status: {phase: Running}}`
	)
	endedAttempt := func(reason string) string {
		return attempt + `status: {phase: Failed,
  containerStatuses: [{name: migrations, state: {terminated: {exitCode: 255, reason: ` + reason + `}}}]}}`
	}

	tests := []struct {
		name         string
		conditions   string
		objects      []string
		wantReady    bool
		wantProblems []string
	}{
		{name: "a true Ready", conditions: ready, objects: []string{inventory, healthySidekiq}, wantReady: true},
		{
			name: "a stored Ready and a deleted workload", conditions: ready, objects: []string{inventory},
			wantProblems: []string{"error NotReconciled", "error Missing"},
		},
		{
			name: "a stored Ready and a crash", conditions: ready, objects: []string{unavailableSidekiq, crashingPod},
			wantProblems: []string{"error NotReconciled", "error Stuck"},
		},
		{
			name: "old pods crash during a migration", conditions: upgrading + unmaintained,
			objects:      []string{pausedSidekiq, crashingPod, migrations},
			wantProblems: []string{"error Stuck", "warning MinorUnmaintained"},
		},
		{
			name: "old pods crash after a failed migration", conditions: failed,
			objects:      []string{pausedSidekiq, crashingPod},
			wantProblems: []string{"error Stuck", "error MigrationsFailed"},
		},
		{
			name: "new pods wait for the schema", conditions: upgrading + unmaintained,
			objects:      []string{unavailableSidekiq, crashingPod, migrations},
			wantProblems: []string{"warning Unavailable", "warning MinorUnmaintained"},
		},
		{
			name: "a migration runs again after a reboot", conditions: upgrading,
			objects: []string{migrations, endedAttempt("Unknown"), runningAttempt},
		},
		{
			name: "a migration runs again after an error", conditions: upgrading,
			objects:      []string{migrations, endedAttempt("Error"), runningAttempt},
			wantProblems: []string{"error Stuck"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			instance := readInstance(t, tt.conditions, tt.objects)

			var problems []string
			for _, problem := range instance.Problems {
				problems = append(problems, problem.Severity+" "+problem.Reason)
			}
			if !slices.Equal(problems, tt.wantProblems) {
				t.Errorf("problems = %q, want %q", problems, tt.wantProblems)
			}
			if instance.Ready != tt.wantReady {
				t.Errorf("ready = %t, want %t", instance.Ready, tt.wantReady)
			}
		})
	}
}

// readInstance reports on an installed GitLabCore. Each object gets its name as the label "app".
func readInstance(t *testing.T, conditions string, manifests []string) status.Instance {
	t.Helper()
	core := `{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabCore, metadata: {name: gitlab},
  status: {version: 10.3.0, conditions: [` + conditions + `]}}`

	var objects []*unstructured.Unstructured
	for _, manifest := range append([]string{core}, manifests...) {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(manifest), obj); err != nil {
			t.Fatal(err)
		}

		labels := object.ReleaseKey{Namespace: "prod", Name: "gitlab", Kind: "gitlabcore"}.Labels()
		labels["app"] = obj.GetName()
		obj.SetLabels(labels)
		obj.SetNamespace("prod")
		objects = append(objects, obj)
	}

	report, err := status.Read(t.Context(), cluster{objects: objects}, status.Query{Now: now})
	if err != nil {
		t.Fatalf("Read() error = %v", err)
	}
	return report.Instances[0]
}
