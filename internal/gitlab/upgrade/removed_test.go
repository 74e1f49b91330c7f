package upgrade_test

import (
	"errors"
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

// withMinIO is a release before chart 10, with its toolbox first.
func withMinIO(t *testing.T) []*unstructured.Unstructured {
	t.Helper()
	return []*unstructured.Unstructured{
		manifest(t, toolboxYAML),
		manifest(t, `{apiVersion: v1, kind: ConfigMap, data: {configure: "[default]\nhost_base = minio.example.com\n"}}`),
		manifest(t, `{apiVersion: apps/v1, kind: Deployment, metadata: {name: gitlab-minio, namespace: git, labels: {app: minio}}}`),
		manifest(t, `{apiVersion: v1, kind: Service, metadata: {name: gitlab-minio-svc, namespace: git}, spec: {selector: {app: minio}}}`),
		manifest(t, `{apiVersion: v1, kind: Service, metadata: {name: garage, namespace: git}}`),
	}
}

var bundledHosts = map[string]bool{
	"gitlab-minio-svc:9000":                       true,
	"gitlab-minio-svc.git.svc.cluster.local:9000": true,
	"garage.git.svc:3900":                         true,
	"MinIO.example.com.":                          true,
	"gitlab-minio-svc.other:9000":                 false,
	"minio.example.com.example.org":               false,
}

func TestAnEndpointMayNotNameAServerThatTheHopRemoves(t *testing.T) {
	running := withMinIO(t)
	for host, want := range bundledHosts {
		args := []string{"--s3tool", "awscli", "--aws-s3-endpoint-url", "https://" + host}
		_, err := upgrade.Backup{Args: args, Running: running, Next: running[:2]}.Job(running[0])
		if server := upgrade.RemovedServer(running, running[:2], upgrade.BackupSetupOf(running, args).Endpoint); (server != "") != want || (err != nil) != want {
			t.Errorf("%s: got %q and %v", host, server, err)
		}
		backupJob(t, upgrade.Backup{Args: args, Running: running, Next: running})
		backupJob(t, upgrade.Backup{Args: args, Running: running[:2], Next: running[:2]})
	}
}

func TestTheS3EndpointOverridesTheGeneralEndpoint(t *testing.T) {
	const specific = `{name: AWS_ENDPOINT_URL_S3, value: "https://s3.example.com"}`
	const general = `{name: AWS_ENDPOINT_URL, value: "https://aws.example.com"}`

	for env, want := range map[string]string{
		specific + ", " + general: "s3.example.com",
		general + ", " + specific: "s3.example.com",
		general:                   "aws.example.com",
	} {
		toolbox := manifest(t, strings.Replace(toolboxYAML, "name: toolbox,", "name: toolbox, env: ["+env+"],", 1))

		setup := upgrade.BackupSetupOf([]*unstructured.Unstructured{toolbox}, []string{"--s3tool", "awscli"})
		if setup.Endpoint != want {
			t.Errorf("%s: got %q, want %q", env, setup.Endpoint, want)
		}
	}
}

// runBackup runs the command of a backup with a backup-utility that does nothing, and returns what the status would say.
func runBackup(t *testing.T, backup upgrade.Backup, s3cfg string, env ...string) string {
	t.Helper()
	backup.CronJob = manifest(t, cronJobYAML)
	job, home := backupJob(t, backup), t.TempDir()
	main := typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[0]
	main.Args[slices.Index(main.Args, corev1.TerminationMessagePathDefault)] = filepath.Join(home, "report")
	err := errors.Join(os.WriteFile(filepath.Join(home, ".s3cfg"), []byte(s3cfg), 0o600), os.WriteFile(filepath.Join(home, "backup-utility"), []byte("#!/bin/sh\n"), 0o700))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), main.Args[0], main.Args[1:]...)
	cmd.Env = slices.Concat(env, []string{"HOME=" + home, "CONFIG_DIRECTORY=" + home, "PATH=" + home + ":" + os.Getenv("PATH")})
	for _, e := range main.Env {
		cmd.Env = append(cmd.Env, e.Name+"="+e.Value)
	}
	log, err := cmd.CombinedOutput()
	report, unread := os.ReadFile(filepath.Join(home, "report"))
	if err == nil || unread != nil {
		t.Fatalf("it succeeds without an archive, or leaves no report: %v\n%s", unread, log)
	}
	pod := podOf(map[string]corev1.ContainerState{"toolbox": exited(10, string(report))})
	return strings.Join(upgrade.ResultOf(job, []corev1.Pod{pod}).Failures, "; ")
}

func TestThePodFindsTheBundledMinIOInWhatSecretsSay(t *testing.T) {
	if _, err := exec.LookPath("ruby"); err != nil {
		t.Skip("ruby is not on the PATH")
	}
	running := withMinIO(t)
	removed := upgrade.Backup{Running: running, Next: running[:2]}
	check := func(name, failures string, want bool) {
		if strings.Contains(failures, "bundled MinIO") != want {
			t.Errorf("%s: got %q", name, failures)
		}
	}
	for host, want := range bundledHosts {
		check(host, runBackup(t, removed, "[default]\n# host_base = minio.example.com\nhost_base = "+host+"\n"), want)
	}
	const bundled = "host_base=minio.example.com"
	check("a hop that keeps MinIO", runBackup(t, upgrade.Backup{Running: running, Next: running}, bundled), false)
	check("another backend", runBackup(t, removed, bundled, "BACKUP_BACKEND=gcs"), false)
	check("awscli with another store", runBackup(t, removed, bundled, "S3_TOOL=awscli"), false)
	check("awscli with a variable", runBackup(t, removed, "", "S3_TOOL=awscli", "AWS_ENDPOINT_URL=https://minio.example.com/"), true)
}

// runPreflight runs the script of a preflight Job without any server, and returns its failures. Secrets has what its variables read, by NAME/KEY.
func runPreflight(t *testing.T, job *unstructured.Unstructured, connection string, secrets map[string]string) string {
	t.Helper()
	main := typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[1]
	home, stores := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(stores, "object_store"), []byte(connection), 0o600); err != nil {
		t.Fatal(err)
	}
	main.Args[slices.Index(main.Args, corev1.TerminationMessagePathDefault)] = filepath.Join(home, "report")
	cmd := exec.CommandContext(t.Context(), main.Args[0], main.Args[1:]...)
	cmd.Env = []string{"CONFIG_DIRECTORY=" + home, "PREFLIGHT_STORES=" + stores, "PATH=" + os.Getenv("PATH")}
	for _, e := range main.Env {
		if e.ValueFrom != nil {
			e.Value = secrets[e.ValueFrom.SecretKeyRef.Name+"/"+e.ValueFrom.SecretKeyRef.Key]
		}
		cmd.Env = append(cmd.Env, e.Name+"="+e.Value)
	}
	log, failed := cmd.CombinedOutput()
	report, err := os.ReadFile(filepath.Join(home, "report"))
	failures, _ := upgrade.Findings(job, string(report))
	if err != nil || (failed != nil) != (len(failures) > 0) {
		t.Fatalf("it ends with %v and reports %q (%v)\n%s", failed, failures, err, log)
	}
	return strings.Join(failures, "; ")
}

func TestThePreflightFindsARemovedServerInTheSecretOfAnObjectStore(t *testing.T) {
	if _, err := exec.LookPath("ruby"); err != nil {
		t.Skip("ruby is not on the PATH")
	}
	registry := manifest(t, `{apiVersion: apps/v1, kind: Deployment, metadata: {name: gitlab-registry, labels: {app: registry}},
  spec: {template: {spec: {volumes: [{name: secrets, projected: {sources: [{secret: {name: images, items: [{key: s3, path: storage/config}]}}]}}]}}}}`)
	job := preflightJob(t, upgrade.Preflight{Running: withMinIO(t)}, registry)
	for host, want := range bundledHosts {
		storage := map[string]string{"images/s3": "s3_v2: {bucket: registry, regionendpoint: 'http://" + host + "'}"}
		got := runPreflight(t, job, "{provider: AWS, endpoint: 'http://"+host+"'}", storage)
		for _, store := range []string{"object store", "object store (registry)"} {
			if strings.Contains(got, store+" names a server that the upgrade removes") != want {
				t.Errorf("%s as the %s: got %q", host, store, got)
			}
		}
	}
	if got := runPreflight(t, job, "{provider: Google}", map[string]string{"images/s3": "gcs: {bucket: registry}"}); got != "" {
		t.Errorf("stores without an endpoint: got %q", got)
	}
}
