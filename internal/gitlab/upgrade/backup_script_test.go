package upgrade_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestBackupScriptVerifiesOnlyOptionsAndOutputThatItKnows(t *testing.T) {
	skipWithoutRuby(t)
	const done = "[DONE] Backup can be found at s3://backups/1_gitlab_backup.tar"

	tests := []struct {
		name        string
		args        []string
		output      string // Of backup-utility.
		wantState   readiness.State
		wantMessage string // A substring of the warning or the failures, or empty for neither.
	}{
		{
			name:      "known options and output",
			args:      []string{"--rsyncable", "--skip", "lfs", "-t", "-1"},
			output:    done,
			wantState: readiness.Complete,
		},
		{
			name:      "Gitaly logs that it skips an empty repository",
			output:    `{"msg":"skipping empty repository"}` + "\n" + done,
			wantState: readiness.Complete,
		},
		{
			name:        "an unknown option",
			args:        []string{"--s3tool-backup", "awscli"},
			output:      done,
			wantState:   readiness.Complete,
			wantMessage: "not verified: backup-utility got an option",
		},
		{
			name:        "an unknown message about skipped data",
			output:      "No access to uploads, skipping it\n" + done,
			wantState:   readiness.Complete,
			wantMessage: "not verified: the output",
		},
		{
			name:        "an unknown final message",
			output:      "Uploaded the archive",
			wantState:   readiness.Failed,
			wantMessage: "not verified: backup-utility succeeded",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := runBackupScript(t, tt.args, tt.output, "production: {}")

			if result.State != tt.wantState {
				t.Errorf("state = %v, want %v", result.State, tt.wantState)
			}
			message := result.Warning() + strings.Join(result.Failures, "")
			if tt.wantMessage == "" && message != "" {
				t.Errorf("message = %q, want none", message)
			}
			if !strings.Contains(message, tt.wantMessage) {
				t.Errorf("message = %q, want it to contain %q", message, tt.wantMessage)
			}
		})
	}
}

func TestBackupListsSessionCapsulesAsMissingIfTheyAreEnabled(t *testing.T) {
	skipWithoutRuby(t)
	const done = "[DONE] Backup can be found at s3://backups/1_gitlab_backup.tar"

	tests := []struct {
		name        string
		gitLabYAML  string
		wantMissing []string
	}{
		{
			name:        "enabled",
			gitLabYAML:  "production: {duo_session_capsules: {enabled: true}}",
			wantMissing: []string{"duo_session_capsules"},
		},
		{name: "disabled", gitLabYAML: "production: {duo_session_capsules: {enabled: false}}"},
		{name: "an older GitLab", gitLabYAML: "production: {}"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := runBackupScript(t, nil, done, tt.gitLabYAML)

			if result.State != readiness.Complete {
				t.Errorf("state = %v, want Complete", result.State)
			}
			if !slices.Equal(result.Missing, tt.wantMissing) {
				t.Errorf("missing = %q, want %q", result.Missing, tt.wantMissing)
			}
		})
	}
}

func TestCompleteBackupWithoutAReportIsNotVerified(t *testing.T) {
	job := backupJob(t, upgrade.Backup{})
	markComplete(job)

	tests := []struct {
		name string
		pods []corev1.Pod
	}{
		{
			name: "the pod is gone",
		},
		{
			name: "the report is empty",
			pods: []corev1.Pod{podWith(map[string]corev1.ContainerState{"toolbox": exited(0, "")})},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := upgrade.ResultOf(job, tt.pods)

			if result.State != readiness.Complete {
				t.Errorf("state = %v, want Complete", result.State)
			}
			if !strings.Contains(result.Warning(), "not verified") {
				t.Errorf("warning = %q, want it to contain %q", result.Warning(), "not verified")
			}
		})
	}
}

// runBackupScript runs the Job's script with a backup-utility that prints the output, and an s3cmd that finds anything.
func runBackupScript(t *testing.T, args []string, output, gitLabYAML string) upgrade.Result {
	t.Helper()

	dir := t.TempDir()
	writeFile(t, dir, "backup-utility", "#!/bin/sh\n"+`printf '%s\n' "$OUTPUT"`)
	writeFile(t, dir, "s3cmd", "#!/bin/sh\n"+`echo "$2"`)
	writeFile(t, dir, "gitlab.yml", gitLabYAML)
	reportFile := filepath.Join(dir, "report")

	job := backupJob(t, upgrade.Backup{Args: args})
	toolbox := typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[1]
	script := value(toolbox.Env, "PORTCULLIS_BACKUP_SCRIPT")
	ruby := exec.CommandContext(t.Context(), "ruby", append([]string{"-e", script, "--", reportFile, "0"}, args...)...)
	ruby.Env = append(
		os.Environ(),
		"PATH="+dir+":"+os.Getenv("PATH"),
		"HOME="+dir,
		"CONFIG_DIRECTORY="+dir,
		"OUTPUT="+output,
	)
	for _, variable := range toolbox.Env {
		ruby.Env = append(ruby.Env, variable.Name+"="+variable.Value)
	}

	exitCode, report := runScript(t, ruby, reportFile)

	pod := podWith(map[string]corev1.ContainerState{"toolbox": exited(exitCode, report), "proxy": stillRunning()})
	return upgrade.ResultOf(job, []corev1.Pod{pod})
}
