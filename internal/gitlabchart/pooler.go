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

var skipsDatabase = regexp.MustCompile(`--skip\s+db\b`)

// poolerFaults warns if the backup before an upgrade, or the chart's scheduled one, dumps the database through
// PgBouncer.
func poolerFaults(r *review) []finding.Fault {
	objects := r.Rendered.Objects
	toolbox := releasedContainer{app: "toolbox", name: "toolbox"}
	pooled := binding.IsPooler(toolboxDatabase(r, "host"), toolboxDatabase(r, "port"))
	if !pooled || layout.MayDumpDirectly(objects, toolbox.findIn(objects)) {
		return nil
	}

	const problem = "the database seems to be behind PgBouncer, " +
		"and a backup through PgBouncer breaks the queries of other clients"
	if r.Fields.Backup != "" {
		origin := values.Origin{Field: r.Fields.Backup}
		return []finding.Fault{r.warn(finding.BackupThroughPooler, problem, origin, problem, layout.PoolerRemedy)}
	}

	arguments := r.Settings.Value("gitlab.toolbox.backups.cron.extraArgs")
	if !slices.ContainsFunc(objects, layout.IsBackupCronJob) || values.AnyString(arguments, skipsDatabase.MatchString) {
		return nil
	}

	origin := r.originOf("gitlab.toolbox.backups.cron.enabled")
	return []finding.Fault{
		r.warn(finding.BackupThroughPooler, "scheduled backup", origin, problem, layout.PoolerRemedy),
	}
}

func toolboxDatabase(r *review, key string) string {
	for _, parent := range []string{"gitlab.toolbox.psql.", "global.psql.main.", "global.psql."} {
		value, _ := r.Settings.Written(parent + key)
		if value != nil {
			return fmt.Sprint(value)
		}
	}
	return ""
}
