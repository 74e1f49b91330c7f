package upgrade_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// manifest parses an object from YAML.
func manifest(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), u); err != nil {
		t.Fatal(err)
	}
	return u
}

// podWith returns a pod whose containers, by name, are in the given states.
func podWith(states map[string]corev1.ContainerState) corev1.Pod {
	var pod corev1.Pod
	for name, state := range states {
		status := corev1.ContainerStatus{Name: name, State: state}
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, status)
	}

	return pod
}

// exited returns the state of a container that has ended with a termination message.
func exited(code int32, message string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: message}}
}

// stillRunning returns the state of a container that runs, such as a sidecar.
func stillRunning() corev1.ContainerState {
	return corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
}

// markComplete gives a Job the condition Complete.
func markComplete(job *unstructured.Unstructured) {
	job.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Complete", "status": "True"}}}
}

// skipWithoutRuby skips a test that runs the script of a Job, if its interpreter is missing.
func skipWithoutRuby(t *testing.T) {
	t.Helper()

	if _, err := exec.LookPath("ruby"); err != nil {
		t.Skip("ruby is not on the PATH")
	}
}

// writeFile writes a file that can also be run as a program.
func writeFile(t *testing.T, dir, name, content string) {
	t.Helper()

	if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o700); err != nil {
		t.Fatalf("writing %s: %v", name, err)
	}
}

// runScript runs the script of a Job, which must leave a report in the given file, whatever its exit code.
func runScript(t *testing.T, cmd *exec.Cmd, reportFile string) (exitCode int32, report string) {
	t.Helper()

	log, runErr := cmd.CombinedOutput()
	t.Logf("output of the script: %s", log)

	text, err := os.ReadFile(reportFile)
	if err != nil {
		t.Fatalf("the script ended with error %v and left no report: %v", runErr, err)
	}

	return int32(cmd.ProcessState.ExitCode()), string(text)
}
