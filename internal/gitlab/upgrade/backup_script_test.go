package upgrade_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// backUp runs the script of the Job around a backup-utility that prints a text, and an s3cmd that finds every object.
func backUp(t *testing.T, output string, args ...string) upgrade.Result {
	t.Helper()
	dir := t.TempDir()
	for name, script := range map[string]string{"backup-utility": `printf '%s\n' "$OUTPUT"`, "s3cmd": `echo "$2"`} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	job := backupJob(t, upgrade.Backup{Args: args})
	env := []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "HOME=" + dir, "CONFIG_DIRECTORY=" + dir, "OUTPUT=" + output}
	var script string
	for _, variable := range typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[1].Env {
		env = append(env, variable.Name+"="+variable.Value)
		if variable.Name == "PORTCULLIS_BACKUP_SCRIPT" {
			script = variable.Value
		}
	}
	file := filepath.Join(dir, "report")
	ruby := exec.CommandContext(t.Context(), "ruby", append([]string{"-e", script, "--", file, "0"}, args...)...)
	ruby.Env = append(os.Environ(), env...)
	log, _ := ruby.CombinedOutput() // The exit code is part of the result.
	report, err := os.ReadFile(file)
	if err != nil {
		t.Fatalf("%v\n%s", err, log)
	}
	state := exited(int32(ruby.ProcessState.ExitCode()), string(report))
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	return upgrade.ResultOf(job, []corev1.Pod{podOf(map[string]corev1.ContainerState{"toolbox": state, "proxy": running})})
}

func TestABackupThatIsNotUnderstoodIsNotVerified(t *testing.T) {
	if _, err := exec.LookPath("ruby"); err != nil {
		t.Skip("ruby is not installed")
	}
	const done = "[DONE] Backup can be found at s3://backups/1_gitlab_backup.tar"
	for name, tc := range map[string]struct {
		output, args string
		state        readiness.State
		says         string
	}{
		"known options and output": {done, "--rsyncable --skip lfs -t -1", readiness.Complete, ""},
		"Gitaly's own log":         {`{"msg":"skipping empty repository"}` + "\n" + done, "", readiness.Complete, ""},
		"an unknown option":        {done, "--s3tool-backup awscli", readiness.Complete, "not verified: backup-utility got an option"},
		"other words for a gap":    {"No access to uploads, skipping it\n" + done, "", readiness.Complete, "not verified: the output"},
		"other words for the end":  {"Uploaded the archive", "", readiness.Failed, "not verified: backup-utility succeeded"},
	} {
		got := backUp(t, tc.output, strings.Fields(tc.args)...)
		said := got.Warning() + strings.Join(got.Failures, "")
		if got.State != tc.state || !strings.Contains(said, tc.says) || tc.says == "" && said != "" {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestABackupWithoutAReportIsNotVerified(t *testing.T) {
	job := backupJob(t, upgrade.Backup{})
	job.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Complete", "status": "True"}}}
	for name, pods := range map[string][]corev1.Pod{
		"the pod is gone":     nil,
		"the report is empty": {podOf(map[string]corev1.ContainerState{"toolbox": exited(0, "")})},
	} {
		if got := upgrade.ResultOf(job, pods); got.State != readiness.Complete || !strings.Contains(got.Warning(), "not verified") {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
