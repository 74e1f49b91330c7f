package gitlabchart

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// skipDatabaseFlag matches "--skip db", with which GitLab's backup-utility leaves out the database.
var skipDatabaseFlag = regexp.MustCompile(`--skip\s+db\b`)

// checkBackupThroughPooler warns if a backup dumps the database through the connection pooler PgBouncer, which breaks
// the queries of other clients. It covers the operator's backup before an upgrade and the chart's scheduled backup.
func checkBackupThroughPooler(r *review) []finding.Fault {
	if !dumpsThroughPooler(r) {
		return nil
	}

	const message = "the database seems to be behind PgBouncer, " +
		"and a backup through PgBouncer breaks the queries of other clients"
	poolerWarning := warning{code: finding.BackupThroughPooler, message: message, remedy: layout.PoolerRemedy}

	// Point to the setting that asks for the backup.
	backsUpBeforeUpgrades := r.Fields.Backup != ""
	switch {
	case backsUpBeforeUpgrades:
		poolerWarning.id = message
		poolerWarning.origin = values.Origin{Field: r.Fields.Backup}
	case hasScheduledDatabaseBackup(r):
		poolerWarning.id = "scheduled backup"
		poolerWarning.origin = r.originOf("gitlab.toolbox.backups.cron.enabled")
	default:
		return nil
	}
	return []finding.Fault{r.warn(poolerWarning)}
}

// dumpsThroughPooler reports whether the toolbox, the component that makes backups, seems to connect to PgBouncer.
// This is guessed from the address, such as a host named "pgbouncer" or the port 6432.
func dumpsThroughPooler(r *review) bool {
	host := toolboxDatabaseSetting(r, "host")
	port := toolboxDatabaseSetting(r, "port")
	if !binding.IsPooler(host, port) {
		return false
	}

	// Variables such as GITLAB_BACKUP_PGHOST can give backups a direct connection.
	toolbox := gitLabContainer{app: "toolbox", name: "toolbox"}.findIn(r.Rendered.Objects)
	return !layout.MayDumpDirectly(r.Rendered.Objects, toolbox)
}

// toolboxDatabaseSetting returns a PostgreSQL setting from the most specific section that sets it, or "".
func toolboxDatabaseSetting(r *review, key string) string {
	for _, section := range []string{"gitlab.toolbox.psql.", "global.psql.main.", "global.psql."} {
		if value, _ := r.Settings.Written(section + key); value != nil {
			return fmt.Sprint(value)
		}
	}
	return ""
}

// hasScheduledDatabaseBackup reports whether the chart renders a backup CronJob that includes the database.
func hasScheduledDatabaseBackup(r *review) bool {
	if !slices.ContainsFunc(r.Rendered.Objects, layout.IsBackupCronJob) {
		return false
	}

	if r.hasUnknownSwitch([]string{"gitlab.toolbox.backups.cron.enabled", "gitlab.toolbox.backups.cron.extraArgs"}) {
		return false
	}

	extraArgs := r.Settings.Value("gitlab.toolbox.backups.cron.extraArgs")
	return !values.AnyString(extraArgs, skipDatabaseFlag.MatchString)
}
