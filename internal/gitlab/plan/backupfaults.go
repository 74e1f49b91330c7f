package plan

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const fieldBackup = "spec.upgrade.backup.enabled"

// BackupFaults checks the backup that a GitLabCore asks for before its upgrades. Running returns the plan of the release that makes
// the next one. It may render a chart, so it is called only for an upgrade.
func (p *Plan) BackupFaults(running func() *Plan) []finding.Fault {
	core, ok := p.Resource.(gitlabCore)
	if !ok || core.Spec.Upgrade == nil || core.Spec.Upgrade.Backup == nil || !core.Spec.Upgrade.Backup.Enabled {
		return nil
	}
	spec := core.Spec.Upgrade.Backup
	var out []finding.Fault
	for _, problem := range upgrade.CheckBackupArgs(spec.ExtraArgs) {
		out = append(out, chartcheck.Fault(finding.Error, finding.BackupUnusable, fmt.Sprintf("spec.upgrade.backup.extraArgs[%d]", problem.Index), problem.Message))
	}
	if p.Rendered == nil {
		return out
	}
	setup := upgrade.BackupSetupOf(p.Rendered.Objects, spec.ExtraArgs)
	out = append(out, finding.Soften(p.storageFaults(spec, setup, running), p.provisional(), func(finding.Fault) bool {
		return p.Incomplete() || len(p.Path) > 0 && running().Rendered != nil && running().Incomplete()
	})...)
	if p.Incomplete() { // Values that were not read may hold the credentials.
		return out
	}
	for _, component := range setup.LeftOut {
		out = append(out, chartcheck.Fault(finding.Warning, finding.BackupIncomplete, fieldBackup, "the backup leaves out the "+component+" database").
			Advise("set backupUser, restoreUser and password under gitlab.toolbox.backups."+component+".database"))
	}
	return out
}

// PoolerFaults warns if the backup before an upgrade, or the chart's scheduled one, dumps the database through PgBouncer.
func (p *Plan) PoolerFaults() []finding.Fault {
	core, ok := p.Resource.(gitlabCore)
	if !ok || !p.judgesNeeds() || !p.usesPooler() || upgrade.BackupSetupOf(p.Rendered.Objects, nil).MayDumpDirectly {
		return nil
	}
	const problem = "the database seems to be behind PgBouncer, and a backup through PgBouncer breaks the queries of other clients"
	if spec := core.Spec.Upgrade; spec != nil && spec.Backup != nil && spec.Backup.Enabled {
		return []finding.Fault{chartcheck.Fault(finding.Warning, finding.BackupThroughPooler, fieldBackup, problem).Advise(upgrade.PoolerRemedy)}
	}
	arguments, _ := p.Effective.Lookup(values.Path{"gitlab", "toolbox", "backups", "cron", "extraArgs"})
	if !slices.ContainsFunc(p.Rendered.Objects, upgrade.IsBackupCronJob) || values.AnyString(arguments, skipsDatabase.MatchString) {
		return nil
	}
	origin := p.Effective.Origin(values.Path{"gitlab", "toolbox", "backups", "cron", "enabled"})
	return []finding.Fault{p.gap(finding.BackupThroughPooler, "scheduled backup", origin, problem, upgrade.PoolerRemedy)}
}

var skipsDatabase = regexp.MustCompile(`--skip\s+db\b`)

// storageFaults refuses a backup with nowhere to go. Values that come with a version do not reach the backup before it.
func (p *Plan) storageFaults(spec *v2alpha1.BackupBeforeUpgrade, target upgrade.BackupSetup, running func() *Plan) []finding.Fault {
	refuse := func(message, remedy string) []finding.Fault {
		return []finding.Fault{chartcheck.Fault(finding.Error, finding.BackupUnusable, fieldBackup, message).Advise(remedy)}
	}
	if len(p.Path) > 0 && running().Rendered != nil {
		before := upgrade.BackupSetupOf(running().Rendered.Objects, spec.ExtraArgs)
		switch removed := upgrade.RemovedServer(running().Rendered.Objects, p.Rendered.Objects, before.Endpoint); {
		case removed != "":
			return refuse("the backup before this upgrade goes to "+removed+", which the upgrade removes", upgrade.EndpointRemedy)
		case before.Bundled && !target.HasMinIO:
			return refuse("the backup before this upgrade goes to the bundled MinIO, which the upgrade removes", upgrade.StorageFirstRemedy)
		case before.NoStorage:
			return refuse("the backup before this upgrade uses the running values, which name no backup storage", upgrade.StorageFirstRemedy)
		}
	}
	if target.NoStorage {
		return refuse("the backup has no storage", "name a Secret with the configuration of s3cmd in gitlab.toolbox.backups.objectStorage.config")
	}
	return nil
}

// usesPooler goes by the name and the port of the toolbox's database.
func (p *Plan) usesPooler() bool {
	setting := func(key string) string {
		for _, path := range []values.Path{{"gitlab", "toolbox", "psql", key}, {"global", "psql", "main", key}, {"global", "psql", key}} {
			if value, set := p.Effective.Lookup(path); set && value != nil {
				return fmt.Sprint(value)
			}
		}
		return ""
	}
	return binding.IsPooler(setting("host"), setting("port"))
}
