package pods_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// The pod runs GitLab's backup-utility against a real PostgreSQL, PgBouncer and S3 server, which the subtests share.
func TestTheBackupPod(t *testing.T) {
	skipUnlessPodsCanRun(t)
	reviewer := publishedReviewer(t)
	database := servers.StartPostgreSQL(t, 17, servers.FreePort(t))
	buckets := []string{"gitlab-backups", "tmp", "gitlab-uploads", "gitlab-artifacts", "git-lfs", "gitlab-packages"}
	s3 := servers.StartS3(t, buckets...)

	pgBouncerPort := servers.StartPgBouncer(t, database)
	throughPgBouncer := fmt.Sprintf(`chart: {values: {global: {psql: {port: %d}}}}`, pgBouncerPort)
	bypassPgBouncer := fmt.Sprintf(`
chart:
  values:
    gitlab:
      toolbox:
        extraEnv: {GITLAB_BACKUP_PGHOST: 127.0.0.1, GITLAB_BACKUP_PGPORT: "%d"}`, database.Port)
	installGitLab := func(t *testing.T, version string, parts ...string) kubelet {
		t.Helper()
		spec := append([]string{backupStorage, throughPgBouncer}, parts...)
		return install(t, reviewer, s3.Config, coreWithBackups(t, version, spec...))
	}

	unusedBuckets := []string{"registry", "external_diffs", "terraform_state", "pages", "ci_secure_files"}
	// Each bucket costs two runs of s3cmd, so most cases back up only one.
	onlyUploads := []string{"--skip", "artifacts,lfs,packages," + strings.Join(unusedBuckets, ",")}

	t.Run("makes an archive that restores the database and the uploads", func(t *testing.T) {
		const object = "s3://gitlab-uploads/avatars/one"
		database.Exec("CREATE TABLE projects AS SELECT 'before' AS name")
		s3.Run("put", "--no-preserve", "testdata/gitlab-rails", object) // The pod cannot give a file to this user.
		k := installGitLab(t, "9.11.4", bypassPgBouncer)

		got, log := k.backUp()

		requireState(t, got, readiness.Complete, log)
		if !slices.Equal(got.Missing, unusedBuckets) {
			t.Errorf("Missing = %q, want %q", got.Missing, unusedBuckets)
		}
		if warning := got.Warning(); warning != "" {
			t.Errorf("Warning() = %q, want none", warning)
		}
		if !strings.HasPrefix(got.Archive, "s3://gitlab-backups/") {
			t.Fatalf("Archive = %q, want one in s3://gitlab-backups/\n%s", got.Archive, log)
		}

		database.Exec("UPDATE projects SET name = 'migrated'")
		s3.Run("del", object)
		k.restore(got.Archive)

		if name := database.Exec("SELECT name FROM projects"); name != "before\n" {
			t.Errorf("restored project name = %q, want %q", name, "before\n")
		}
		if s3.Run("ls", object) == "" {
			t.Errorf("%s is missing after the restore", object)
		}
	})

	for _, minor := range []string{"10.3", "10.4", "10.6"} {
		t.Run("uploads an archive with the toolbox of chart "+minor, func(t *testing.T) {
			k := installGitLab(t, "10.3.0", bypassPgBouncer)
			if minor != "10.3" {
				k.reshapeToolbox(minor)
			}

			got, log := k.backUp(onlyUploads...)

			requireState(t, got, readiness.Complete, log)
			if got.Archive == "" || s3.Run("ls", got.Archive) == "" {
				t.Errorf("Archive = %q, want one that exists\n%s", got.Archive, log)
			}
		})
	}

	t.Run("skips the CronJob's buckets, but keeps the database and older archives", func(t *testing.T) {
		const nightly = "s3://gitlab-backups/1000000000_2001_09_09_18.0.0_gitlab_backup.tar"
		s3.Run("put", "testdata/gitlab-rails", nightly)
		k := installGitLab(t, "10.3.0", `
chart:
  values:
    registry:
      enabled: true
      storage: {secret: servers, key: registry}
      database: {enabled: true, password: {secret: servers}}
    gitlab:
      toolbox:
        backups:
          cron:
            enabled: true
            extraArgs: "--skip db,uploads --maximum-backups 1 -t $(date +%F)"`)

		got, log := k.backUp(onlyUploads...)

		requireState(t, got, readiness.Complete, log)
		if slices.Index(got.Missing, "uploads") != 0 || !slices.Contains(got.Missing, "registry database") {
			t.Errorf("Missing = %q, want uploads first, and the registry database", got.Missing)
		}
		if !got.Pooled {
			t.Error("Pooled = false, want true for a dump through PgBouncer")
		}
		if s3.Run("ls", nightly) == "" {
			t.Errorf("the older archive %s was deleted", nightly)
		}
		archive := s3.Run("get", "--quiet", got.Archive, "-")
		if !strings.Contains(archive, "CREATE TABLE public.batched_background_migrations") {
			t.Error("the archive has no database")
		}
	})

	t.Run("fails if its storage is the MinIO that the upgrade removes", func(t *testing.T) {
		// The bundled MinIO gets the host that the s3cfg names.
		k := installGitLab(t, "9.11.4", `chart: {values: {global: {hosts: {minio: {name: 127.0.0.1}}}}}`)
		job, err := upgrade.Backup{Running: k.objects, Next: []*unstructured.Unstructured{k.toolbox()}}.Job(k.toolbox())
		k.must(err)

		got, log := k.runJob(job)

		requireState(t, got, readiness.Failed, log)
		if !strings.Contains(strings.Join(got.Failures, ""), "bundled MinIO") {
			t.Errorf("Failures = %q, want them to name the bundled MinIO\n%s", got.Failures, log)
		}
	})

	tests := []struct {
		name         string
		spec         string
		wantInReport string
	}{
		{
			name:         "fails if a bucket in use cannot be read",
			spec:         `chart: {values: {global: {appConfig: {uploads: {bucket: elsewhere}}}}}`,
			wantInReport: "the backup could not read the buckets of uploads:",
		},
		{
			name: "fails if nothing is uploaded",
			spec: `
chart:
  values:
    gitlab:
      toolbox:
        extraEnv: {S3_TOOL: other}
        backups: {cron: {enabled: true, extraArgs: --skip uploads}}`,
			wantInReport: "no archive",
		},
		{
			name:         "fails if the CronJob's arguments make no backup",
			spec:         `chart: {values: {gitlab: {toolbox: {backups: {cron: {enabled: true, extraArgs: --help}}}}}}`,
			wantInReport: "no archive",
		},
		{
			name:         "points to the log if the upload fails",
			spec:         `chart: {values: {global: {appConfig: {backups: {bucket: elsewhere}}}}}`,
			wantInReport: "kubectl logs",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, log := installGitLab(t, "10.3.0", bypassPgBouncer, tt.spec).backUp(onlyUploads...)

			requireState(t, got, readiness.Failed, log)
			report := strings.Join(got.Failures, "") + got.Message + got.Logs
			if !strings.Contains(report, tt.wantInReport) {
				t.Errorf("report = %q, want it to contain %q\n%s", report, tt.wantInReport, log)
			}
		})
	}
}

// requireState stops the test, and prints the pod's log, unless the Job ended in the wanted state.
func requireState(t *testing.T, got upgrade.Result, want readiness.State, log string) {
	t.Helper()

	if got.State != want {
		t.Fatalf("State = %v, want %v; result: %+v\n%s", got.State, want, got, log)
	}
}

// toolbox returns the rendered Deployment of the toolbox.
func (k kubelet) toolbox() *unstructured.Unstructured {
	return k.objects[slices.IndexFunc(k.objects, func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == "Deployment" && obj.GetName() == "gitlab-toolbox"
	})]
}

// backUp runs the backup Job with further arguments, and returns its result and its log.
func (k kubelet) backUp(args ...string) (upgrade.Result, string) {
	k.t.Helper()

	backup := upgrade.Backup{Args: args}
	if index := slices.IndexFunc(k.objects, layout.IsBackupCronJob); index >= 0 {
		backup.CronJob = k.objects[index]
	}
	job, err := backup.Job(k.toolbox())
	k.must(err)
	return k.runJob(job)
}

// restore runs the manual's command in the toolbox.
func (k kubelet) restore(archive string) {
	k.t.Helper()

	var toolbox appsv1.Deployment
	k.must(runtime.DefaultUnstructuredConverter.FromUnstructured(k.toolbox().Object, &toolbox))

	args := toolbox.Spec.Template.Spec.Containers[0].Args
	setup, _, _ := strings.Cut(args[2], "while sleep")
	args[2] = setup + "backup-utility --restore -t " + strings.TrimSuffix(path.Base(archive), "_gitlab_backup.tar")

	if status, log := k.runPod(&toolbox.Spec.Template); status.State.Terminated.ExitCode != 0 {
		k.t.Fatalf("the restore failed:\n%s", log)
	}
}

// reshapeToolbox makes the toolbox of the published chart 10.3.0 look like that of a later minor.
// Chart 10.4 has another command, and chart 10.6 also mounts its Secrets without an init container.
func (k kubelet) reshapeToolbox(minor string) {
	k.t.Helper()

	var toolbox appsv1.Deployment
	k.must(runtime.DefaultUnstructuredConverter.FromUnstructured(k.toolbox().Object, &toolbox))
	pod := &toolbox.Spec.Template.Spec
	main := &pod.Containers[0]
	main.Args[2] = "test -f /etc/gitlab/.s3cfg && cp -L /etc/gitlab/.s3cfg $HOME/.s3cfg; sleep inf"

	if minor == "10.6" {
		const secrets = "init-toolbox-secrets"
		pod.InitContainers = nil
		index := slices.IndexFunc(main.VolumeMounts, func(m corev1.VolumeMount) bool {
			return m.MountPath == "/etc/gitlab"
		})
		main.VolumeMounts[index] = corev1.VolumeMount{Name: secrets, MountPath: "/etc/gitlab"}

		index = slices.IndexFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == secrets })
		for _, source := range pod.Volumes[index].Projected.Sources {
			if source.Secret != nil && len(source.Secret.Items) == 1 &&
				source.Secret.Items[0].Path == "objectstorage/.s3cfg" {
				source.Secret.Items[0].Path = ".s3cfg"
			}
		}
	}

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&toolbox)
	k.must(err)
	k.toolbox().Object = content
}
