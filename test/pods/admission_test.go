package pods_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

const noMinIO = `chart: {values: {global: {minio: {enabled: false}}}}`

// admissionCase is a new resource, or an update of one that runs the version from. Want has the starts of its findings about backups.
type admissionCase struct {
	from, to            string
	before, after, want []string
}

func TestABackupNeedsStorageThatOutlastsTheUpgrade(t *testing.T) {
	cases := map[string]admissionCase{
		"MinIO at rest":           {to: "9.11.4"},
		"neither storage nor it":  {to: "9.11.4", after: []string{noMinIO}, want: []string{"error: the backup has no storage"}},
		"no backup":               {to: "9.11.4", after: []string{noMinIO, `upgrade: {backup: {enabled: false}}`}},
		"it never had storage":    {from: "9.11.4", to: "9.11.4", before: []string{noMinIO}, after: []string{noMinIO, `hostname: git.example.com`}, want: []string{"warning: the backup has no storage"}},
		"the hop removes MinIO":   {from: "9.11.4", to: "10.0.2", after: []string{storage}, want: []string{"error: the backup before this upgrade goes to the bundled MinIO"}},
		"the storage came first":  {from: "9.11.4", to: "10.0.2", before: []string{storage}, after: []string{storage}},
		"it comes with a version": {from: "9.11.4", to: "10.0.2", before: []string{noMinIO}, after: []string{storage}, want: []string{"error: the backup before this upgrade uses the running values"}},
	}
	t.Run("stand-in", func(t *testing.T) { admits(t, reviewerOf(t, "testdata/charts"), cases) })
	t.Run("published", func(t *testing.T) { admits(t, published(t), cases) })
}

func TestBackupsAtAdmissionOnThePublishedCharts(t *testing.T) {
	const (
		awsCLI   = `upgrade: {backup: {extraArgs: [--s3tool, awscli]}}`
		gcs      = `chart: {values: {gitlab: {toolbox: {backups: {objectStorage: {backend: gcs}}}}}}`
		pooler   = `postgresql: {host: db-pgbouncer}`
		direct   = `chart: {values: {gitlab: {toolbox: {extraEnv: {GITLAB_BACKUP_PGHOST: db}}}}}`
		registry = `chart: {values: {registry: {enabled: true, storage: {secret: servers, key: registry}, database: {enabled: true, password: {secret: servers}}}}}`
		openBao  = `chart: {values: {openbao: {install: true}, global: {openbao: {enabled: true, psql: {host: db, password: {secret: servers, key: password}}}}}}`
		users    = `chart: {values: {gitlab: {toolbox: {backups: {registry: {database: {backupUser: b}}, openbao: {database: {backupUser: b}}}}}}}`
	)
	admits(t, published(t), map[string]admissionCase{
		"the AWS CLI needs no file": {to: "9.11.4", after: []string{noMinIO, awsCLI}},
		"no storage":                {to: "10.3.0", want: []string{"error: the backup has no storage"}},
		"MinIO's public hostname": {from: "9.11.4", to: "10.0.2", before: []string{storage}, want: []string{"error: the backup before this upgrade goes to the bundled MinIO"},
			after: []string{storage, `upgrade: {backup: {extraArgs: [--s3tool, awscli, --aws-s3-endpoint-url, "https://minio.example.com"]}}`}},
		"Workload Identity": {to: "10.3.0", after: []string{gcs}},
		"PgBouncer and databases": {to: "10.3.0", after: []string{storage, pooler, registry, openBao}, want: []string{
			"warning: the backup leaves out the openbao", "warning: the backup leaves out the registry", "warning: the database seems to be behind PgBouncer",
		}},
		"their advice is followed": {to: "10.3.0", after: []string{storage, pooler, registry, openBao, direct, users}},
	})
}

func admits(t *testing.T, r *admit.Reviewer, cases map[string]admissionCase) {
	t.Helper()
	for name, tc := range cases {
		request := admit.Request{New: core(t, tc.to, tc.after...)}
		if tc.from != "" {
			request.Old = core(t, tc.from, tc.before...)
			request.Old.Object["status"] = map[string]any{"version": tc.from}
		}
		found, err := r.Review(t.Context(), request)
		if err != nil || found.Plan.Rendered == nil {
			t.Fatalf("%s: no render: %v, %v", name, err, found.Verdict.Errors())
		}
		var got []string
		for _, f := range found.Verdict.Faults {
			if strings.HasPrefix(string(f.Code), "Backup") {
				got = append(got, f.Severity.String()+": "+f.Text())
			}
		}
		if slices.Sort(got); !slices.EqualFunc(got, tc.want, strings.HasPrefix) {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
