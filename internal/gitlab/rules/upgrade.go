package rules

import (
	"fmt"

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
			Severity: finding.Error,
			Code:     finding.FieldInvalid,
			Field:    "spec.upgrade.window." + p.Field,
			Value:    finding.Digest(p.Key),
			Message:  p.Message,
			Remedy:   p.Remedy,
		})
	}

	return faults
}

// WindowOpensOnDayOrWeekday warns of a schedule such as "0 1 1-7 * SAT", which reads like the first
// Saturday and is not.
func WindowOpensOnDayOrWeekday(spec *v2alpha1.Upgrade) []finding.Fault {
	if spec == nil || spec.Window == nil {
		return nil
	}

	either, meant := version.DayOrWeekday(spec.Window.Schedule)
	if !either {
		return nil
	}

	fixes := []finding.Fix{
		{Do: "set one of them to *"},
		{When: "for the first Saturday of the month", Do: "write * as the day and SAT#1 as the weekday"},
	}
	if meant != "" {
		fixes = []finding.Fix{{When: "to require both", Do: fmt.Sprintf("write %q", meant)}}
	}

	return []finding.Fault{finding.Fault{
		Severity: finding.Warning,
		Code:     finding.WindowDayOrWeekday,
		Field:    "spec.upgrade.window.schedule",
		Value:    finding.Digest(spec.Window.Schedule),
		Message:  "sets both a day of the month and a weekday, so the window opens when either matches",
	}.WithFix(fixes...)}
}

// BackupNeedsToolbox refuses a backup before upgrades where the values switch off the toolbox that makes it.
func BackupNeedsToolbox(spec *v2alpha1.Upgrade, e values.Effective) []finding.Fault {
	at := values.Path{"gitlab", "toolbox", "enabled"}
	if enabled, _ := e.Lookup(at); enabled != false || spec == nil || spec.Backup == nil || !spec.Backup.Enabled {
		return nil
	}
	return []finding.Fault{finding.Fault{
		Severity: finding.Error,
		Code:     finding.FieldInvalid,
		Message:  "the toolbox is turned off, but spec.upgrade.backup needs it",
	}.Advise("enable the toolbox").Advise("set spec.upgrade.backup.enabled to false").At(e.Origin(at))}
}
