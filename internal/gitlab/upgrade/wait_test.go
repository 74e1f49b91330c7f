package upgrade_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

// rakeCall is the line that the stand-in for Rake prints when it is asked to wait.
const rakeCall = "rake gitlab:background_migrations:wait\n"

func TestWaitUsesTheRakeTaskOnlyInAnImageThatHasIt(t *testing.T) {
	const railsCall = "rails runner\n"

	tests := []struct {
		name  string
		image string
		want  string
	}{
		{name: "the first version with the task", image: "toolbox:v19.5.0", want: rakeCall},
		{name: "a minor with two digits", image: "toolbox:v19.10.1-fips", want: rakeCall},
		{name: "a port and a digest", image: "mirror:5000/toolbox:v19.7.0@sha256:abc", want: rakeCall},
		{name: "a pin to an older version", image: "toolbox:v19.4.9", want: railsCall},
		{name: "a tag without a version", image: "toolbox:master", want: railsCall},
		{name: "only a digest", image: "toolbox@sha256:abc", want: railsCall},
		{name: "a tag with its own numbering", image: "toolbox:2027.1.0", want: railsCall},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, _ := runWait(t, waitContainer(t, tt.image), "exit 0")

			if got != tt.want {
				t.Errorf("output = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestWaitRepeatsTheRakeTaskOnlyAfterAnException(t *testing.T) {
	const raise = "echo 'rake aborted!' >&2; exit 1"

	tests := []struct {
		name         string
		task         string // Shell commands that stand in for the task.
		wantCalls    int
		wantExitCode int
	}{
		{name: "all migrations have finished", task: "exit 0", wantCalls: 1},
		{name: "a migration has failed", task: "echo failed; exit 1", wantCalls: 1, wantExitCode: 1},
		{name: "the database is down once", task: "test -e failed && exit 0; touch failed; " + raise, wantCalls: 2},
		{name: "the database stays down", task: raise, wantCalls: 10, wantExitCode: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			output, exitCode := runWait(t, waitContainer(t, "toolbox:v19.5.0"), tt.task)

			if got := strings.Count(output, rakeCall); got != tt.wantCalls {
				t.Errorf("calls = %d, want %d; output: %s", got, tt.wantCalls, output)
			}
			if exitCode != tt.wantExitCode {
				t.Errorf("exit code = %d, want %d; output: %s", exitCode, tt.wantExitCode, output)
			}
		})
	}
}

// waitContainer returns the container of the operator's own wait Job, in an upgrade to chart 10.7.0.
func waitContainer(t *testing.T, image string) corev1.Container {
	t.Helper()

	parts := upgrade.Parts{Migrations: manifest(t, fmt.Sprintf(`
apiVersion: batch/v1
kind: Job
metadata: {name: m}
spec:
  template:
    spec:
      containers: [{name: migrations, image: %q, args: [/bin/bash, -c, "set -e; /scripts/db-migrate;"]}]`, image))}
	attempt := upgrade.Attempt{Step: v2alpha1.UpgradeBatchedMigrations, Version: "10.7.0"}

	return typed[batchv1.Job](t, parts.Job(attempt)).Spec.Template.Spec.Containers[0]
}

// runWait runs the container's command with stand-ins for GitLab's programs and for sleep.
func runWait(t *testing.T, container corev1.Container, task string) (output string, exitCode int) {
	t.Helper()

	dir := t.TempDir()
	writeFile(t, dir, "gitlab-rake", "#!/bin/sh\necho rake $1\n"+task)
	writeFile(t, dir, "gitlab-rails", "#!/bin/sh\necho rails $1")
	writeFile(t, dir, "sleep", "#!/bin/sh\n")

	cmd := exec.CommandContext(t.Context(), container.Args[0], container.Args[1:]...)
	cmd.Dir = dir
	cmd.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH")}
	for _, env := range container.Env {
		cmd.Env = append(cmd.Env, env.Name+"="+env.Value)
	}

	log, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatalf("starting the wait: %v", err)
	}
	return string(log), cmd.ProcessState.ExitCode()
}
