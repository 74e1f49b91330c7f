package rules

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// WindowIsInvalid refuses a maintenance window that cannot be parsed or would never open.
func WindowIsInvalid(spec *v2alpha1.Upgrade) []finding.Fault {
	if spec == nil {
		return nil
	}

	_, problems := version.ParseWindow(spec.Window)

	faults := make([]finding.Fault, 0, len(problems))
	for _, problem := range problems {
		faults = append(faults, finding.Fault{
			Severity: finding.Error,
			Code:     finding.FieldInvalid,
			Field:    "spec.upgrade.window." + problem.Field,
			Value:    finding.Digest(problem.Key),
			Message:  problem.Message,
			Remedy:   problem.Remedy,
		})
	}
	return faults
}

// WindowOpensOnDayOrWeekday warns of a schedule such as "0 1 1-7 * SAT". It looks like the first Saturday of the month,
// but cron opens the window on each of the first seven days and on every Saturday.
func WindowOpensOnDayOrWeekday(spec *v2alpha1.Upgrade) []finding.Fault {
	if spec == nil || spec.Window == nil {
		return nil
	}

	matchesEither, suggestion := version.DayOrWeekday(spec.Window.Schedule)
	if !matchesEither {
		return nil
	}

	return []finding.Fault{{
		Severity: finding.Warning,
		Code:     finding.WindowDayOrWeekday,
		Field:    "spec.upgrade.window.schedule",
		Value:    finding.Digest(spec.Window.Schedule),
		Message:  "sets both a day of the month and a weekday, so the window opens when either matches",
		Fixes:    dayOrWeekdayFixes(suggestion),
	}}
}

// dayOrWeekdayFixes recommends the suggested schedule, or gives general advice if there is no suggestion.
func dayOrWeekdayFixes(suggestion string) []finding.Fix {
	if suggestion != "" {
		return []finding.Fix{{When: "to require both", Do: fmt.Sprintf("write %q", suggestion)}}
	}
	return []finding.Fix{
		{Do: "set one of them to *"},
		{When: "for the first Saturday of the month", Do: "write * as the day and SAT#1 as the weekday"},
	}
}

// BackupNeedsToolbox refuses spec.upgrade.backup if the values turn off the toolbox, the GitLab component that makes
// backups.
func BackupNeedsToolbox(spec *v2alpha1.Upgrade, effective values.Effective) []finding.Fault {
	if spec == nil || spec.Backup == nil || !spec.Backup.Enabled {
		return nil
	}

	// The toolbox is on by default, so only an explicit false turns it off.
	toolboxSwitch := values.Path{"gitlab", "toolbox", "enabled"}
	if enabled, _ := effective.Lookup(toolboxSwitch); enabled != false {
		return nil
	}

	fault := finding.Fault{
		Severity: finding.Error,
		Code:     finding.FieldInvalid,
		Message:  "the toolbox is turned off, but spec.upgrade.backup needs it",
		Remedy:   "enable the toolbox",
		Fixes:    []finding.Fix{{Do: "set spec.upgrade.backup.enabled to false"}},
	}
	return []finding.Fault{fault.At(effective.Origin(toolboxSwitch))}
}
