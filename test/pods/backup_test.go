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

func (k kubelet) toolbox() *unstructured.Unstructured {
	return k.objects[slices.IndexFunc(k.objects, func(o *unstructured.Unstructured) bool {
		return o.GetKind() == "Deployment" && o.GetName() == "gitlab-toolbox"
	})]
}

func (k kubelet) backUp(args ...string) (upgrade.Result, string) {
	k.t.Helper()
	backup := upgrade.Backup{Args: args}
	if at := slices.IndexFunc(k.objects, layout.IsBackupCronJob); at >= 0 {
		backup.CronJob = k.objects[at]
	}
	job, err := backup.Job(k.toolbox())
	k.must(err)
	return k.job(job)
}

// restore runs the manual's command in the toolbox.
func (k kubelet) restore(archive string) {
	k.t.Helper()
	var toolbox appsv1.Deployment
	k.must(runtime.DefaultUnstructuredConverter.FromUnstructured(k.toolbox().Object, &toolbox))
	args := toolbox.Spec.Template.Spec.Containers[0].Args
	setup, _, _ := strings.Cut(args[2], "while sleep")
	args[2] = setup + "backup-utility --restore -t " + strings.TrimSuffix(path.Base(archive), "_gitlab_backup.tar")
	if status, log := k.pod(&toolbox.Spec.Template); status.State.Terminated.ExitCode != 0 {
		k.t.Fatalf("the restore failed:\n%s", log)
	}
}

// reshapeToolbox gives the toolbox of the published 10.3.0 the command of 10.4, and for 10.6 its Secrets without an init container.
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
		at := slices.IndexFunc(main.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == "/etc/gitlab" })
		main.VolumeMounts[at] = corev1.VolumeMount{Name: secrets, MountPath: "/etc/gitlab"}
		at = slices.IndexFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == secrets })
		for _, source := range pod.Volumes[at].Projected.Sources {
			if source.Secret != nil && len(source.Secret.Items) == 1 && source.Secret.Items[0].Path == "objectstorage/.s3cfg" {
				source.Secret.Items[0].Path = ".s3cfg"
			}
		}
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&toolbox)
	k.must(err)
	k.toolbox().Object = content
}

func TestTheBackupPod(t *testing.T) {
	needsPods(t)
	r := published(t)
	database := servers.StartPostgreSQL(t, 17, servers.FreePort(t))
	s3 := servers.StartS3(t, "gitlab-backups", "tmp", "gitlab-uploads", "gitlab-artifacts", "git-lfs", "gitlab-packages")
	pooled := fmt.Sprintf(`chart: {values: {global: {psql: {port: %d}}}}`, servers.StartPgBouncer(t, database))
	direct := fmt.Sprintf(`chart: {values: {gitlab: {toolbox: {extraEnv: {GITLAB_BACKUP_PGHOST: 127.0.0.1, GITLAB_BACKUP_PGPORT: "%d"}}}}}`, database.Port)
	release := func(t *testing.T, version string, parts ...string) kubelet {
		t.Helper()
		return install(t, r, s3.Config, core(t, version, append([]string{storage, pooled}, parts...)...))
	}
	unused := []string{"registry", "external_diffs", "terraform_state", "pages", "ci_secure_files"}
	// only leaves one bucket to the cases that are not about buckets: each costs two runs of s3cmd.
	only := []string{"--skip", "artifacts,lfs,packages," + strings.Join(unused, ",")}

	t.Run("is restored from", func(t *testing.T) {
		const object = "s3://gitlab-uploads/avatars/one"
		database.Exec("CREATE TABLE projects AS SELECT 'before' AS name")
		s3.Run("put", "--no-preserve", "testdata/gitlab-rails", object) // The pod cannot give a file to this user.
		k := release(t, "9.11.4", direct)
		got, log := k.backUp()
		if got.State != readiness.Complete || !slices.Equal(got.Missing, unused) || got.Warning() != "" || !strings.HasPrefix(got.Archive, "s3://gitlab-backups/") {
			t.Fatalf("got %+v\n%s", got, log)
		}
		database.Exec("UPDATE projects SET name = 'migrated'")
		s3.Run("del", object)
		k.restore(got.Archive)
		if name := database.Exec("SELECT name FROM projects"); name != "before\n" || s3.Run("ls", object) == "" {
			t.Errorf("the project is called %q, or the upload is gone", name)
		}
	})
	for _, minor := range []string{"10.3", "10.4", "10.6"} {
		t.Run("uploads with the shape of "+minor, func(t *testing.T) {
			k := release(t, "10.3.0", direct)
			if minor != "10.3" {
				k.reshapeToolbox(minor)
			}
			if got, log := k.backUp(only...); got.State != readiness.Complete || got.Archive == "" || s3.Run("ls", got.Archive) == "" {
				t.Errorf("got %+v\n%s", got, log)
			}
		})
	}
	t.Run("follows the CronJob", func(t *testing.T) {
		const nightly = "s3://gitlab-backups/1000000000_2001_09_09_18.0.0_gitlab_backup.tar"
		s3.Run("put", "testdata/gitlab-rails", nightly)
		got, log := release(t, "10.3.0", `chart: {values: {registry: {enabled: true, storage: {secret: servers, key: registry}, database: {enabled: true, password: {secret: servers}}},
  gitlab: {toolbox: {backups: {cron: {enabled: true, extraArgs: "--skip db,uploads --maximum-backups 1 -t $(date +%F)"}}}}}}`).backUp(only...)
		if got.State != readiness.Complete || got.Missing[0] != "uploads" || !slices.Contains(got.Missing, "registry database") || !got.Pooled || s3.Run("ls", nightly) == "" {
			t.Fatalf("got %+v, or an older archive is deleted\n%s", got, log)
		}
		if archive := s3.Run("get", "--quiet", got.Archive, "-"); !strings.Contains(archive, "CREATE TABLE public.batched_background_migrations") {
			t.Error("the archive has no database")
		}
	})
	t.Run("does not go to the MinIO that the hop removes", func(t *testing.T) {
		k := release(t, "9.11.4", `chart: {values: {global: {hosts: {minio: {name: 127.0.0.1}}}}}`) // The s3cfg names it too.
		job, err := upgrade.Backup{Running: k.objects, Next: []*unstructured.Unstructured{k.toolbox()}}.Job(k.toolbox())
		k.must(err)
		if got, log := k.job(job); got.State != readiness.Failed || !strings.Contains(strings.Join(got.Failures, ""), "bundled MinIO") {
			t.Errorf("got %+v\n%s", got, log)
		}
	})
	for name, tc := range map[string]struct{ part, failure string }{
		"a bucket in use cannot be read": {`chart: {values: {global: {appConfig: {uploads: {bucket: elsewhere}}}}}`, "the backup could not read the buckets of uploads:"},
		"nothing is uploaded":            {`chart: {values: {gitlab: {toolbox: {extraEnv: {S3_TOOL: other}, backups: {cron: {enabled: true, extraArgs: --skip uploads}}}}}}`, "no archive"},
		"the CronJob makes no backup":    {`chart: {values: {gitlab: {toolbox: {backups: {cron: {enabled: true, extraArgs: --help}}}}}}`, "no archive"},
		"the upload fails":               {`chart: {values: {global: {appConfig: {backups: {bucket: elsewhere}}}}}`, "kubectl logs"},
	} {
		t.Run(name, func(t *testing.T) {
			got, log := release(t, "10.3.0", direct, tc.part).backUp(only...)
			if got.State != readiness.Failed || !strings.Contains(strings.Join(got.Failures, "")+got.Message+got.Logs, tc.failure) {
				t.Errorf("got %+v\n%s", got, log)
			}
		})
	}
}
