package pods_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

const noMinIO = `chart: {values: {global: {minio: {enabled: false}}}}`

// admissionCase is the creation or update of an instance that has backups turned on.
type admissionCase struct {
	name     string
	oldChart string // Empty for a new instance.
	newChart string
	oldSpec  []string
	newSpec  []string
	want     []string // The start of each finding about backups, in sorted order.
}

// Chart 9 bundles a MinIO that takes the backups by default. Chart 10 removes it.
func TestABackupNeedsStorageThatOutlastsTheUpgrade(t *testing.T) {
	tests := []admissionCase{
		{
			name:     "accepts the bundled MinIO on chart 9",
			newChart: "9.11.4",
		},
		{
			name:     "refuses a backup with neither MinIO nor other storage",
			newChart: "9.11.4",
			newSpec:  []string{noMinIO},
			want:     []string{"error: the backup has no storage"},
		},
		{
			name:     "needs no storage if backups are off",
			newChart: "9.11.4",
			newSpec:  []string{noMinIO, `upgrade: {backup: {enabled: false}}`},
		},
		{
			name:     "only warns if the running instance had no storage either",
			oldChart: "9.11.4",
			newChart: "9.11.4",
			oldSpec:  []string{noMinIO},
			newSpec:  []string{noMinIO, `hostname: git.example.com`},
			want:     []string{"warning: the backup has no storage"},
		},
		{
			name:     "refuses a backup to the MinIO that the upgrade removes",
			oldChart: "9.11.4",
			newChart: "10.0.2",
			newSpec:  []string{backupStorage},
			want:     []string{"error: the backup before this upgrade goes to the bundled MinIO"},
		},
		{
			name:     "accepts storage that was set before the upgrade",
			oldChart: "9.11.4",
			newChart: "10.0.2",
			oldSpec:  []string{backupStorage},
			newSpec:  []string{backupStorage},
		},
		{
			name:     "refuses storage that only comes with the upgrade",
			oldChart: "9.11.4",
			newChart: "10.0.2",
			oldSpec:  []string{noMinIO},
			newSpec:  []string{backupStorage},
			want:     []string{"error: the backup before this upgrade uses the running values"},
		},
	}
	t.Run("stand-in", func(t *testing.T) { checkBackupFindings(t, reviewerOfFolder(t, "testdata/charts"), tests) })
	t.Run("published", func(t *testing.T) { checkBackupFindings(t, publishedReviewer(t), tests) })
}

func TestReviewChecksTheStorageAndDatabasesOfABackupOnThePublishedCharts(t *testing.T) {
	const (
		awsCLI     = `upgrade: {backup: {extraArgs: [--s3tool, awscli]}}`
		gcs        = `chart: {values: {gitlab: {toolbox: {backups: {objectStorage: {backend: gcs}}}}}}`
		pooler     = `postgresql: {host: db-pgbouncer}`
		directHost = `chart: {values: {gitlab: {toolbox: {extraEnv: {GITLAB_BACKUP_PGHOST: db}}}}}`

		registry = `
chart:
  values:
    registry:
      enabled: true
      storage: {secret: servers, key: registry}
      database: {enabled: true, password: {secret: servers}}`

		openBao = `
chart:
  values:
    openbao: {install: true}
    global:
      openbao:
        enabled: true
        psql: {host: db, password: {secret: servers, key: password}}`

		backupUsers = `
chart:
  values:
    gitlab:
      toolbox:
        backups:
          registry: {database: {backupUser: b}}
          openbao: {database: {backupUser: b}}`
	)

	checkBackupFindings(t, publishedReviewer(t), []admissionCase{
		{
			name:     "accepts the AWS CLI without a configuration file",
			newChart: "9.11.4",
			newSpec:  []string{noMinIO, awsCLI},
		},
		{
			name:     "refuses chart 10 without storage",
			newChart: "10.3.0",
			want:     []string{"error: the backup has no storage"},
		},
		{
			name:     "recognizes the bundled MinIO by its public hostname",
			oldChart: "9.11.4",
			newChart: "10.0.2",
			oldSpec:  []string{backupStorage},
			want:     []string{"error: the backup before this upgrade goes to the bundled MinIO"},
			newSpec: []string{backupStorage, `
upgrade:
  backup:
    extraArgs:
      - --s3tool
      - awscli
      - --aws-s3-endpoint-url
      - "https://minio.example.com"`},
		},
		{
			name:     "accepts GCS without a key, as with Workload Identity",
			newChart: "10.3.0",
			newSpec:  []string{gcs},
		},
		{
			name:     "warns of PgBouncer and of databases without a backup user",
			newChart: "10.3.0",
			newSpec:  []string{backupStorage, pooler, registry, openBao},
			want: []string{
				"error: the backup leaves out the openbao",
				"error: the backup leaves out the registry",
				"warning: the database seems to be behind PgBouncer",
			},
		},
		{
			name:     "accepts a direct host and backup users, as advised",
			newChart: "10.3.0",
			newSpec:  []string{backupStorage, pooler, registry, openBao, directHost, backupUsers},
		},
	})
}

// checkBackupFindings reviews each case in a subtest, and compares its findings about backups.
func checkBackupFindings(t *testing.T, reviewer *admit.Reviewer, tests []admissionCase) {
	t.Helper()

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			request := admit.Request{New: coreWithBackups(t, tt.newChart, tt.newSpec...)}
			if tt.oldChart != "" {
				request.Old = coreWithBackups(t, tt.oldChart, tt.oldSpec...)
				request.Old.Object["status"] = map[string]any{"version": tt.oldChart}
			}

			review, err := reviewer.Review(t.Context(), request)
			must(t, err)
			if review.Plan.Rendered == nil {
				t.Fatalf("the chart does not render: %v", review.Verdict.Errors())
			}

			var got []string
			for _, fault := range review.Verdict.Faults {
				if strings.HasPrefix(string(fault.Code), "Backup") {
					got = append(got, fault.Severity.String()+": "+fault.Text())
				}
			}
			slices.Sort(got)
			if !slices.EqualFunc(got, tt.want, strings.HasPrefix) {
				t.Errorf("findings = %q, want them to start with %q", got, tt.want)
			}
		})
	}
}
