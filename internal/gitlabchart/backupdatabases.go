package gitlabchart

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkBackupDatabases refuses a backup that has no login for the database of the registry or of OpenBao, which it then
// skips without failing. It covers the operator's backup before an upgrade and the chart's scheduled backup.
func checkBackupDatabases(r *review) []finding.Fault {
	switches := map[string][]string{
		layout.Registry: {"registry.enabled", "registry.database.enabled"},
		layout.OpenBao:  {"openbao.install"},
	}

	var faults []finding.Fault
	for _, component := range []string{layout.Registry, layout.OpenBao} {
		if !layout.LacksBackupLogin(r.Rendered.Objects, component) || r.hasUnknownSwitch(switches[component]) {
			continue
		}

		origin, isRequested := findBackupOf(r, component)
		if !isRequested || !r.readBindings(r.Revision).HasDatabaseOf(component) {
			continue
		}

		message := "the backup leaves out the " + component + " database"
		fault := r.warn(warning{
			code:    finding.BackupIncomplete,
			id:      message,
			origin:  origin,
			message: message,
			remedy: "under gitlab.toolbox.backups." + component + ".database, set backupUser and restoreUser, " +
				"and set password.secret to a Secret with the keys backupPassword and restorePassword",
			fixes: []finding.Fix{skipInBackupFix(r, component)},
		})
		faults = append(faults, fault.AsPreventive())
	}
	return faults
}

// skipInBackupFix tells the user how to leave a component out of all backups.
func skipInBackupFix(r *review, component string) finding.Fix {
	arguments := settings.ScheduledBackupArguments
	if !hasScheduledDatabaseBackup(r) {
		arguments = r.Fields.BackupArgs
	}

	condition := "if you back it up in another way"
	if component == layout.Registry {
		condition = "if you back up that database and the images in another way" // The flag skips both.
	}
	return finding.Fix{When: condition, Do: "add --skip " + component + " to " + arguments}
}

// findBackupOf returns the setting that asks for a backup which should include a component's database.
func findBackupOf(r *review, component string) (origin values.Origin, found bool) {
	switch {
	case namesComponent(layout.ScheduledBackupArgs(r.Rendered.Objects), component):
		return values.Origin{}, false // The backup before an upgrade inherits these arguments.
	case r.Fields.Backup != "" && !namesComponent(r.BackupArgs, component):
		return values.Origin{Field: r.Fields.Backup}, true
	default:
		return r.originOf("gitlab.toolbox.backups.cron.enabled"), hasScheduledDatabaseBackup(r)
	}
}

// namesComponent reports whether the arguments of backup-utility name a component, as in "--skip registry".
func namesComponent(args []string, component string) bool {
	words := strings.Fields(strings.ReplaceAll(strings.Join(args, " "), ",", " "))
	return slices.Contains(words, component)
}
