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

// BackupFaults checks that the backup which a GitLabCore requests before each upgrade can be made.
//
// The backup runs in the old release, whose plan runningPlan returns. That function may render a chart, so it is called
// only if an upgrade is pending.
func (p *Plan) BackupFaults(runningPlan func() *Plan) []finding.Fault {
	core, isCore := p.Resource.(gitlabCore)
	if !isCore || !isBackupEnabled(core.Spec.Upgrade) {
		return nil
	}

	extraArgs := core.Spec.Upgrade.Backup.ExtraArgs
	faults := backupArgumentFaults(extraArgs)
	if p.Rendered == nil {
		return faults
	}

	setup := upgrade.BackupSetupOf(p.Rendered.Objects, extraArgs)
	return append(faults, p.backupStorageFaults(extraArgs, setup, runningPlan)...)
}

func isBackupEnabled(spec *v2alpha1.Upgrade) bool {
	return spec != nil && spec.Backup != nil && spec.Backup.Enabled
}

// backupArgumentFaults refuses the extra arguments that would make the backup unusable.
func backupArgumentFaults(extraArgs []string) []finding.Fault {
	problems := upgrade.CheckBackupArgs(extraArgs)

	faults := make([]finding.Fault, 0, len(problems))
	for _, problem := range problems {
		faults = append(faults, finding.Fault{
			Code:    finding.BackupUnusable,
			Field:   fmt.Sprintf("spec.upgrade.backup.extraArgs[%d]", problem.Index),
			Value:   finding.Digest(problem.Key),
			Message: problem.Message,
			Remedy:  problem.Remedy,
		})
	}
	return faults
}

// backupStorageFaults refuses a backup that has nowhere to be stored.
// The error is lowered to a warning if some values of the new or the running release could not be read.
func (p *Plan) backupStorageFaults(
	extraArgs []string,
	newSetup upgrade.BackupSetup,
	runningPlan func() *Plan,
) []finding.Fault {
	var faults []finding.Fault
	valuesIncomplete := p.Incomplete()

	upgradePending := len(p.Path) > 0
	if upgradePending && runningPlan().Rendered != nil {
		running := runningPlan()
		faults = p.runningStorageFaults(running, extraArgs, newSetup)
		valuesIncomplete = valuesIncomplete || running.Incomplete()
	}
	if len(faults) == 0 {
		faults = p.missingStorageFaults(newSetup)
	}

	return finding.Soften(faults, p.provisional(), func(finding.Fault) bool { return valuesIncomplete })
}

// runningStorageFaults checks the backup storage of the running release. Values that are changed together with the
// version take effect only after the backup, so they cannot provide its storage.
func (p *Plan) runningStorageFaults(running *Plan, extraArgs []string, newSetup upgrade.BackupSetup) []finding.Fault {
	runningSetup := upgrade.BackupSetupOf(running.Rendered.Objects, extraArgs)
	removedServer := upgrade.RemovedServer(running.Rendered.Objects, p.Rendered.Objects, runningSetup.Endpoint)

	var message, remedy string
	switch {
	case runningSetup.NotUnderstood:
		message = "the toolbox of the running chart is not understood, so no backup can be made before this upgrade"
		remedy = upgrade.OwnBackupRemedy
	case removedServer != "":
		message = "the backup before this upgrade goes to " + removedServer + ", which the upgrade removes"
		remedy = upgrade.EndpointRemedy
	case runningSetup.Bundled && !newSetup.HasMinIO:
		message = "the backup before this upgrade goes to the bundled MinIO, which the upgrade removes"
		remedy = upgrade.StorageFirstRemedy
	case runningSetup.NoStorage:
		message = "the backup before this upgrade uses the running values, which name no backup storage"
		remedy = upgrade.StorageFirstRemedy
	default:
		return nil
	}

	fault := chartcheck.Fault(finding.Error, finding.BackupUnusable, fieldBackup, message)
	return []finding.Fault{fault.Advise(remedy)}
}

// missingStorageFaults refuses new values that configure no backup storage.
func (p *Plan) missingStorageFaults(setup upgrade.BackupSetup) []finding.Fault {
	// If the values name a Secret that the toolbox does not seem to use, the chart is reported as not understood.
	secret := values.StringAt(p.Effective.Values(), "gitlab", "toolbox", "backups", "objectStorage", "config", "secret")
	if !setup.NoStorage || secret != "" {
		return nil
	}

	return []finding.Fault{{
		Code:    finding.BackupUnusable,
		Field:   fieldBackup,
		Value:   finding.Digest(keyNoBackupStorage),
		Message: "the backup has no storage",
		Remedy:  "name a Secret with the configuration of s3cmd in gitlab.toolbox.backups.objectStorage.config",
	}}
}
