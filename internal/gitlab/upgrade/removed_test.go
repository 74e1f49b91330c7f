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
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

// Chart 10 removes the bundled MinIO. Neither the backup nor an object store may point to a server that goes away.

// endpoints are hosts of object stores, seen from the namespace "git" of releaseWithMinIO.
var endpoints = []struct {
	host        string
	wantRemoved bool
}{
	{host: "gitlab-minio-svc:9000", wantRemoved: true},
	{host: "gitlab-minio-svc.git.svc.cluster.local:9000", wantRemoved: true},
	{host: "garage.git.svc:3900", wantRemoved: true},
	{host: "MinIO.example.com.", wantRemoved: true},
	{host: "gitlab-minio-svc.other:9000"},
	{host: "minio.example.com.example.org"},
}

func TestBackupEndpointIsRefusedIfTheUpgradeRemovesItsServer(t *testing.T) {
	with, without := releaseWithMinIO(t), releaseWithoutMinIO(t)
	toolbox := manifest(t, toolboxYAML)

	for _, tt := range endpoints {
		t.Run(tt.host, func(t *testing.T) {
			args := []string{"--s3tool", "awscli", "--aws-s3-endpoint-url", "https://" + tt.host}

			server := upgrade.RemovedServer(with, without, upgrade.BackupSetupOf(with, args).Endpoint)
			if (server != "") != tt.wantRemoved {
				t.Errorf("RemovedServer() = %q, want a server: %t", server, tt.wantRemoved)
			}

			_, err := upgrade.Backup{Args: args, Running: with, Next: without}.Job(toolbox)
			if (err != nil) != tt.wantRemoved {
				t.Errorf("Job() error = %v, want an error: %t", err, tt.wantRemoved)
			}

			_, err = upgrade.Backup{Args: args, Running: with, Next: with}.Job(toolbox)
			if err != nil {
				t.Errorf("Job() error = %v, want none if MinIO stays", err)
			}

			_, err = upgrade.Backup{Args: args, Running: without, Next: without}.Job(toolbox)
			if err != nil {
				t.Errorf("Job() error = %v, want none if there never was a MinIO", err)
			}
		})
	}
}

func TestS3EndpointVariableOverridesTheGeneralOne(t *testing.T) {
	const s3 = `{name: AWS_ENDPOINT_URL_S3, value: "https://s3.example.com"}`
	const general = `{name: AWS_ENDPOINT_URL, value: "https://aws.example.com"}`

	tests := []struct {
		name string
		env  string
		want string
	}{
		{name: "S3 first", env: s3 + ", " + general, want: "s3.example.com"},
		{name: "S3 last", env: general + ", " + s3, want: "s3.example.com"},
		{name: "only the general one", env: general, want: "aws.example.com"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			withEnv := strings.Replace(toolboxYAML, "name: toolbox,", "name: toolbox, env: ["+tt.env+"],", 1)
			toolbox := manifest(t, withEnv)

			setup := upgrade.BackupSetupOf([]*unstructured.Unstructured{toolbox}, []string{"--s3tool", "awscli"})

			if setup.Endpoint != tt.want {
				t.Errorf("endpoint = %q, want %q", setup.Endpoint, tt.want)
			}
		})
	}
}

// The endpoint may come from a Secret, which only the pod can read.
func TestBackupScriptFailsIfItsSettingsNameARemovedServer(t *testing.T) {
	skipWithoutRuby(t)
	const minioConfig = "host_base=minio.example.com"

	type testCase struct {
		name        string
		keepsMinIO  bool
		s3cfg       string
		env         []string
		wantRemoved bool
	}
	tests := []testCase{
		{
			name:       "the upgrade keeps MinIO",
			keepsMinIO: true,
			s3cfg:      minioConfig,
		},
		{
			name:  "another backend ignores .s3cfg",
			s3cfg: minioConfig,
			env:   []string{"BACKUP_BACKEND=gcs"},
		},
		{
			name:  "awscli ignores .s3cfg",
			s3cfg: minioConfig,
			env:   []string{"S3_TOOL=awscli"},
		},
		{
			name:        "awscli reads a variable",
			env:         []string{"S3_TOOL=awscli", "AWS_ENDPOINT_URL=https://minio.example.com/"},
			wantRemoved: true,
		},
	}
	for _, endpoint := range endpoints {
		s3cfg := "[default]\n# host_base = minio.example.com\nhost_base = " + endpoint.host + "\n"
		tests = append(tests, testCase{name: endpoint.host, s3cfg: s3cfg, wantRemoved: endpoint.wantRemoved})
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			backup := upgrade.Backup{
				CronJob: manifest(t, cronJobYAML),
				Running: releaseWithMinIO(t),
				Next:    releaseWithoutMinIO(t),
			}
			if tt.keepsMinIO {
				backup.Next = backup.Running
			}

			failures := backupFailures(t, backupJob(t, backup), tt.s3cfg, tt.env)

			if strings.Contains(failures, "bundled MinIO") != tt.wantRemoved {
				t.Errorf("failures = %q, want the bundled MinIO among them: %t", failures, tt.wantRemoved)
			}
		})
	}
}

func TestPreflightScriptFailsIfAnObjectStoreNamesARemovedServer(t *testing.T) {
	skipWithoutRuby(t)
	registry := manifest(t, `
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitlab-registry, labels: {app: registry}}
spec:
  template:
    spec:
      volumes:
        - name: secrets
          projected: {sources: [{secret: {name: images, items: [{key: s3, path: storage/config}]}}]}`)
	job := preflightJob(t, upgrade.Preflight{Running: releaseWithMinIO(t)}, registry)

	for _, tt := range endpoints {
		t.Run(tt.host, func(t *testing.T) {
			railsConnection := "{provider: AWS, endpoint: 'http://" + tt.host + "'}"
			registryStorage := "s3_v2: {bucket: registry, regionendpoint: 'http://" + tt.host + "'}"

			failures := preflightFailures(t, job, railsConnection, registryStorage)

			for _, store := range []string{"object store", "object store (registry)"} {
				if strings.Contains(failures, store+" names a server that the upgrade removes") != tt.wantRemoved {
					t.Errorf("failures = %q, want the %s among them: %t", failures, store, tt.wantRemoved)
				}
			}
		})
	}

	t.Run("stores without an endpoint", func(t *testing.T) {
		if got := preflightFailures(t, job, "{provider: Google}", "gcs: {bucket: registry}"); got != "" {
			t.Errorf("failures = %q, want none", got)
		}
	})
}

// releaseWithoutMinIO returns a toolbox whose generated .s3cfg names minio.example.com.
func releaseWithoutMinIO(t *testing.T) []*unstructured.Unstructured {
	t.Helper()

	return []*unstructured.Unstructured{
		manifest(t, toolboxYAML),
		manifest(t, `
apiVersion: v1
kind: ConfigMap
data: {configure: "[default]\nhost_base = minio.example.com\n"}`),
	}
}

// releaseWithMinIO adds the bundled MinIO, and another Service of the release.
func releaseWithMinIO(t *testing.T) []*unstructured.Unstructured {
	t.Helper()

	minio := manifest(t, `
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitlab-minio, namespace: git, labels: {app: minio}}`)
	minioService := manifest(t, `
apiVersion: v1
kind: Service
metadata: {name: gitlab-minio-svc, namespace: git}
spec: {selector: {app: minio}}`)
	garageService := manifest(t, `{apiVersion: v1, kind: Service, metadata: {name: garage, namespace: git}}`)

	return append(releaseWithoutMinIO(t), minio, minioService, garageService)
}

// backupFailures runs a backup Job with a backup-utility that does nothing, so it always fails for some reason.
func backupFailures(t *testing.T, job *unstructured.Unstructured, s3cfg string, env []string) string {
	t.Helper()

	home := t.TempDir()
	writeFile(t, home, ".s3cfg", s3cfg)
	writeFile(t, home, "backup-utility", "#!/bin/sh\n")
	env = append([]string{"HOME=" + home, "CONFIG_DIRECTORY=" + home, "PATH=" + home + ":" + os.Getenv("PATH")}, env...)

	exitCode, report := runContainer(t, typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[0], env)
	if exitCode == 0 {
		t.Fatalf("the backup succeeded without an archive; report: %q", report)
	}

	pod := podWith(map[string]corev1.ContainerState{"toolbox": exited(exitCode, report)})
	return strings.Join(upgrade.ResultOf(job, []corev1.Pod{pod}).Failures, "; ")
}

// preflightFailures runs a preflight Job without any server. The registry's storage is key "s3" of Secret "images".
func preflightFailures(t *testing.T, job *unstructured.Unstructured, railsConnection, registryStorage string) string {
	t.Helper()

	stores := t.TempDir()
	writeFile(t, stores, "object_store", railsConnection)
	container := typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[1]
	for i, variable := range container.Env {
		from := variable.ValueFrom
		if from != nil && from.SecretKeyRef.Name == "images" && from.SecretKeyRef.Key == "s3" {
			container.Env[i].Value = registryStorage
		}
	}
	env := []string{"CONFIG_DIRECTORY=" + t.TempDir(), "PREFLIGHT_STORES=" + stores, "PATH=" + os.Getenv("PATH")}

	exitCode, report := runContainer(t, container, env)

	failures, _ := upgrade.Findings(job, report)
	if (exitCode != 0) != (len(failures) > 0) {
		t.Fatalf("exit code = %d with the failures %q, want 0 exactly if there are none", exitCode, failures)
	}
	return strings.Join(failures, "; ")
}

// runContainer runs the command of a container on this machine, and returns its termination message.
func runContainer(t *testing.T, container corev1.Container, env []string) (exitCode int32, report string) {
	t.Helper()

	reportFile := filepath.Join(t.TempDir(), "report")
	container.Args[slices.Index(container.Args, corev1.TerminationMessagePathDefault)] = reportFile
	cmd := exec.CommandContext(t.Context(), container.Args[0], container.Args[1:]...)
	cmd.Env = env
	for _, variable := range container.Env {
		cmd.Env = append(cmd.Env, variable.Name+"="+variable.Value)
	}

	return runScript(t, cmd, reportFile)
}
