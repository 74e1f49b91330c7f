package plan

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const fieldBackup = "spec.upgrade.backup.enabled"

// BackupFaults checks the backup that a GitLabCore asks for before its upgrades. Running returns
// the plan of the release that makes the next one. It may render a chart, so it is called only for
// an upgrade.
func (p *Plan) BackupFaults(running func() *Plan) []finding.Fault {
	core, ok := p.Resource.(gitlabCore)
	if !ok || core.Spec.Upgrade == nil || core.Spec.Upgrade.Backup == nil || !core.Spec.Upgrade.Backup.Enabled {
		return nil
	}

	spec := core.Spec.Upgrade.Backup
	var out []finding.Fault
	for _, problem := range upgrade.CheckBackupArgs(spec.ExtraArgs) {
		out = append(out, finding.Fault{
			Code:    finding.BackupUnusable,
			Field:   fmt.Sprintf("spec.upgrade.backup.extraArgs[%d]", problem.Index),
			Value:   finding.Digest(problem.Key),
			Message: problem.Message,
			Remedy:  problem.Remedy,
		})
	}

	if p.Rendered == nil {
		return out
	}

	setup := upgrade.BackupSetupOf(p.Rendered.Objects, spec.ExtraArgs)
	out = append(out, finding.Soften(p.storageFaults(spec, setup, running), p.provisional(), func(finding.Fault) bool {
		return p.Incomplete() || (len(p.Path) > 0 && running().Rendered != nil && running().Incomplete())
	})...)
	if p.Incomplete() { // Values that were not read may hold the credentials.
		return out
	}

	for _, component := range setup.LeftOut {
		out = append(
			out,
			chartcheck.Fault(finding.Warning, finding.BackupIncomplete, fieldBackup, "the backup leaves out the "+component+" database").
				Advise("set backupUser, restoreUser and password under gitlab.toolbox.backups."+component+".database"),
		)
	}

	return out
}

// storageFaults refuses a backup with nowhere to go. Values that come with a version do not reach the backup before it.
func (p *Plan) storageFaults(
	spec *v2alpha1.BackupBeforeUpgrade,
	target upgrade.BackupSetup,
	running func() *Plan,
) []finding.Fault {
	refuse := func(message, remedy string) []finding.Fault {
		return []finding.Fault{
			chartcheck.Fault(finding.Error, finding.BackupUnusable, fieldBackup, message).Advise(remedy),
		}
	}
	if len(p.Path) > 0 && running().Rendered != nil {
		before := upgrade.BackupSetupOf(running().Rendered.Objects, spec.ExtraArgs)
		switch removed := upgrade.RemovedServer(running().Rendered.Objects, p.Rendered.Objects, before.Endpoint); {
		case before.NotUnderstood:
			return refuse(
				"the toolbox of the running chart is not understood, so no backup can be made before this upgrade",
				upgrade.OwnBackupRemedy,
			)
		case removed != "":
			return refuse(
				"the backup before this upgrade goes to "+removed+", which the upgrade removes",
				upgrade.EndpointRemedy,
			)
		case before.Bundled && !target.HasMinIO:
			return refuse(
				"the backup before this upgrade goes to the bundled MinIO, which the upgrade removes",
				upgrade.StorageFirstRemedy,
			)
		case before.NoStorage:
			return refuse(
				"the backup before this upgrade uses the running values, which name no backup storage",
				upgrade.StorageFirstRemedy,
			)
		}
	}

	// A Secret that the values name and that no known file comes from is reported as not understood.
	named := values.StringAt(p.Effective.Values(), "gitlab", "toolbox", "backups", "objectStorage", "config", "secret")
	if target.NoStorage && named == "" {
		return []finding.Fault{{
			Code:    finding.BackupUnusable,
			Field:   fieldBackup,
			Value:   finding.Digest(keyNoBackupStorage),
			Message: "the backup has no storage",
			Remedy:  "name a Secret with the configuration of s3cmd in gitlab.toolbox.backups.objectStorage.config",
		}}
	}

	return nil
}
