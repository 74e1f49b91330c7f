package rules

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// WindowIsInvalid refuses a maintenance window that cannot be read or never opens.
func WindowIsInvalid(spec *v2alpha1.Upgrade) []finding.Fault {
	if spec == nil {
		return nil
	}
	_, problems := version.ParseWindow(spec.Window)
	faults := make([]finding.Fault, 0, len(problems))
	for _, p := range problems {
		faults = append(faults, finding.Fault{
			Severity: finding.Error, Code: finding.FieldInvalid, Field: "spec.upgrade.window." + p.Field, Message: p.Message, Value: finding.Digest(p.Message),
		})
	}
	return faults
}

// BackupNeedsToolbox refuses a backup before upgrades where the values switch off the toolbox that makes it.
func BackupNeedsToolbox(spec *v2alpha1.Upgrade, e values.Effective) []finding.Fault {
	at := values.Path{"gitlab", "toolbox", "enabled"}
	if enabled, _ := e.Lookup(at); enabled != false || spec == nil || spec.Backup == nil || !spec.Backup.Enabled {
		return nil
	}
	return []finding.Fault{finding.Fault{
		Severity: finding.Error, Code: finding.FieldInvalid, Message: "the toolbox is switched off, and spec.upgrade.backup needs it",
	}.Advise("enable the toolbox, or set spec.upgrade.backup.enabled to false").At(e.Origin(at))}
}
